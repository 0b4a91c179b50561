"""These tests cover the public site, in a real browser."""
