"""A unit's budget year: its projects in force and the append-only ledger."""
