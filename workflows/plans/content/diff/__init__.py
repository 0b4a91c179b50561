"""Compares two versions of a plan's content."""
