"""Leftover money, carry-over, return and lapse, which close a budget year."""
