"""Imports replies from online forms and from typed paper forms."""
