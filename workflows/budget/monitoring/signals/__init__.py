"""Early warnings and opportunities: fixed rules, the decisions on them, and their outcomes."""
