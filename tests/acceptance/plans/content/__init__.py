"""These scenarios cover the content of plans."""
