"""Builds the lists and rows of the task inbox."""
