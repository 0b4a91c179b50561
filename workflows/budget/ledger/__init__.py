"""The budget years of a unit, each with its current projects and its append-only ledger."""
