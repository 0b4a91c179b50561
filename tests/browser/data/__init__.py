"""These tests cover the data catalogue, in a real browser."""
