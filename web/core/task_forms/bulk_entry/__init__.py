"""Fills many rows of a form at once, by pasting a table or by applying one answer to several rows."""
