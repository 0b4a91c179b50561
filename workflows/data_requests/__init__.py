"""Asks offices for values, in a plan's data request or when a value expires."""
