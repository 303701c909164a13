"""What users read: styled text, Markdown, English phrases, errors and verdicts."""
