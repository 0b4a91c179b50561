"""These tests cover the documents that are generated from a plan, through the Flask test client."""
