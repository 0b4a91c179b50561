"""These tests cover the page layout, forms, charts and help, in a real browser."""
