"""These tests cover the checks of plan content and their findings, through the Flask test client."""
