"""These unit tests cover process diagrams, their editors and their deployment rules."""
