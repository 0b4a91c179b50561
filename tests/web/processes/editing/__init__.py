"""These tests cover editing and checking drafts of processes, through the Flask test client."""
