"""These tests cover the import flow that all kinds of table share, in a real browser."""
