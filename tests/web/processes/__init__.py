"""These tests cover process diagrams, running instances and tasks, through the Flask test client."""
