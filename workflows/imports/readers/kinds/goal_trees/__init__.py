"""Reads a tree of codes, such as the goals of a national plan, from a spreadsheet."""
