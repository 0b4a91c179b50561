"""These tests cover notifications and their delivery channels, through the Flask test client."""
