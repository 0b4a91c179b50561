"""These tests cover the projects of a plan, through the Flask test client."""
