"""These scenarios cover notifications."""
