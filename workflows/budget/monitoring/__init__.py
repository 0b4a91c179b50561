"""Monitoring of a budget year: reports, spending and early warnings."""
