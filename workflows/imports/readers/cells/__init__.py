"""Reads cells as a person sees them, whatever the file format and the kind of list."""
