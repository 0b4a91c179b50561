"""These tests cover the inbox and the task page, through the Flask test client."""
