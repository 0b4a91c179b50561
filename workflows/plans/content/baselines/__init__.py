"""Baselines that a plan takes from the data catalogue."""
