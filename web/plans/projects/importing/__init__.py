"""Imports projects, indicators and Word text into a plan, and exports the tables again."""
