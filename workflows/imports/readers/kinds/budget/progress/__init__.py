"""Reads an office's own sheet of projects with their spending and progress."""
