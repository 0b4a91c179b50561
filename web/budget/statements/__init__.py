"""Imports bills, acts and allotments, compares them, and matches their lines with activities."""
