"""These tests cover process versions, running instances and tasks, in a real browser."""
