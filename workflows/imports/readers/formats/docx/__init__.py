"""Parses Word documents, both for chapter text and for lists in tables."""
