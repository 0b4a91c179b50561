"""These tests cover task forms and their fields, through the Flask test client."""
