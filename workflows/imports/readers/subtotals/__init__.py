"""Finds the rows in a list of amounts that are the sum of other rows, regardless of their labels."""
