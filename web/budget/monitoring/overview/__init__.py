"""The governor's page, its printed sheet and the comparison of units."""
