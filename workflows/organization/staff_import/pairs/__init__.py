"""Applies `imports.pairing` to the people and offices of a staff list and of the register."""
