"""These tests cover the editors for diagrams, forms and decision tables, in a real browser."""
