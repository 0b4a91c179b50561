"""These tests cover signing in, offices and people, in a real browser."""
