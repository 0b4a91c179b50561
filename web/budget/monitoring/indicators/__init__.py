"""The indicators of the plan in force, and the form for their actual values."""
