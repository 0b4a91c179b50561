"""The Spending tab, the comparison of all units, their import and the national targets."""
