"""The pages for action plans, the budget ledger, project changes, monitoring and evaluation."""
