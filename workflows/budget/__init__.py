"""This area covers annual action plans, the budget ledger, project changes, monitoring and evaluation."""
