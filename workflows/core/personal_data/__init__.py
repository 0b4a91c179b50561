"""Detects personal data in text, and defines which kinds are masked for each audience."""
