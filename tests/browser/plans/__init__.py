"""These tests cover development plans and planning cycles, in a real browser."""
