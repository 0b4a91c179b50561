"""Monitoring of a budget year: reports, spending, visits and early warnings."""
