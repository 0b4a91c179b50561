"""These integration tests cover the budget ledger, project changes and monitoring."""
