"""The pages of the budget ledger."""
