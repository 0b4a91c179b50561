"""These security tests cover accounts, sign-in and sessions."""
