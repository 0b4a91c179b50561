"""Reads the parts of one row of a statistical table: its labels, area, period, subject and figures."""
