"""These tests cover the shared parts of the web application, through the Flask test client."""
