"""The results of an action plan's decision tables, overrides, and the tables in force."""
