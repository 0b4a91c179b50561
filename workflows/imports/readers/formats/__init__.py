"""Readers that turn each file format into sheets of cells."""
