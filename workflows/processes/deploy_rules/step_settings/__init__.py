"""Checks the conditions of steps against their fields, and what happens if a step is late."""
