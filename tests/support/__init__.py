"""Shared test helpers: drivers, builders, clocks and databases."""
