"""Reads the lines of a budget bill, a budget act or an allotment."""
