"""These tests cover action plans, the budget ledger and monitoring, through the Flask test client."""
