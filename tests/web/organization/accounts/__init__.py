"""These tests cover accounts, passwords and single sign-on, through the Flask test client."""
