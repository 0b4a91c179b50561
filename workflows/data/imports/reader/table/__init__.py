"""Decides the area and the period of a whole statistical table, and asks when its clues disagree."""
