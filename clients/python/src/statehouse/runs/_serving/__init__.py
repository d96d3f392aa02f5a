"""The loop that resumes runs without a caller."""
