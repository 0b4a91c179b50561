"""The rule that makes a budget year, after a withdrawal, what it would be if the entry had never been made."""
