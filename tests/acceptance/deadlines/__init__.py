"""These scenarios cover holidays and time zones."""
