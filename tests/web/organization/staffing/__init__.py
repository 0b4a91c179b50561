"""These tests cover offices, people and their positions, through the Flask test client."""
