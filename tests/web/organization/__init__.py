"""These tests cover units, people, accounts and approvals, through the Flask test client."""
