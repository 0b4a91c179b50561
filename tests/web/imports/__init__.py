"""These tests cover the import flow that all kinds of table share, through the Flask test client."""
