"""These tests cover planning cycles, through the Flask test client."""
