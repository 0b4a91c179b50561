"""These tests cover action plans, the budget ledger and monitoring, in a real browser."""
