"""The content that only an annual action plan has."""
