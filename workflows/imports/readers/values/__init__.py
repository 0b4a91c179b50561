"""Parsers for the values in a cell: amounts, dates, places and names."""
