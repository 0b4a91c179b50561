"""Saves the forms of the content editor, and lets several people write at once."""
