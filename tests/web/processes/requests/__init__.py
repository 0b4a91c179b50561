"""These tests cover the page of a request, through the Flask test client."""
