"""Compares two editions of a plan and describes the differences in text and money."""
