"""These tests cover notifications, in a real browser."""
