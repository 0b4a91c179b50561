"""The annual action plan: proposals, rules, ranking and screening."""
