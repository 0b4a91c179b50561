"""Assigns parts of a plan to offices, which submit them when they are written."""
