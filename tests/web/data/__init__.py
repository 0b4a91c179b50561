"""These tests cover the data catalogue, through the Flask test client."""
