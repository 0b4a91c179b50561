"""Finds the rows of a list of amounts that are the sum of other rows, whatever their words."""
