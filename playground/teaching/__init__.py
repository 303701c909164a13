"""What a class needs: comparisons of protocols, lectures, challenges and grading."""
