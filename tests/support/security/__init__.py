"""These helpers provide the identities, requests and data of the security tests."""
