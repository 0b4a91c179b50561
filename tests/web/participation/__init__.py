"""These tests cover consultations, surveys, committees and partnerships, through the Flask test client."""
