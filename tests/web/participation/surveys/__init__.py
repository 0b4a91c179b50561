"""Needs surveys."""
