"""These tests cover development plans, through the Flask test client."""
