"""Determines which parts and projects of a plan belong to an office."""
