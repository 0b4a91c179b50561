"""These tests cover writing, importing and comparing the content of a plan, through the Flask test client."""
