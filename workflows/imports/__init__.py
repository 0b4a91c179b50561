"""Reads uploaded lists, and stores each import from its preview until it is applied or undone."""
