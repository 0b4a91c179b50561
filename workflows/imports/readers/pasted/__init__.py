"""Matches pasted lines with the rows of a form."""
