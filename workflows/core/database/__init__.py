"""These modules provide shared column types, JSON payloads, a query cache and the command that is being applied."""
