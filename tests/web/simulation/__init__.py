"""These tests cover the demo and test runs of processes, through the Flask test client."""
