"""What a class needs: comparisons of protocols, speaker notes, challenges and grading."""
