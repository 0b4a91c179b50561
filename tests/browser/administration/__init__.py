"""These tests cover first steps, personal data and service accounts, in a real browser."""
