"""Imports statistical tables into a data catalogue."""
