"""These tests cover recording work that was done on paper, through the Flask test client."""
