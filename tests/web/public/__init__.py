"""These tests cover the public site, through the Flask test client."""
