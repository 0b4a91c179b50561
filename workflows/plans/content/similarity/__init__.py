"""Finds similar and duplicate projects."""
