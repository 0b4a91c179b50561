"""Reads the amounts, quantities, percentages, dates and years that people type into forms and grids."""
