"""Service accounts, with which other systems use the HTTP API, and the rules for what they may do."""
