"""These tests cover two-person approval, through the Flask test client."""
