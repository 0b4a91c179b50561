"""Shared form parts: schema-based forms, the people picker, confirmation pages and change commands."""
