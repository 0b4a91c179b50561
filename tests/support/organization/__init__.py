"""These helpers set up people, accounts and requests for approval."""
