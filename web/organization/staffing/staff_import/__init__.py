"""Imports people and offices from a staff list."""
