"""These tests cover the demo, in a real browser."""
