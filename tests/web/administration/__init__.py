"""These tests cover auditing, privacy and operating an installation, through the Flask test client."""
