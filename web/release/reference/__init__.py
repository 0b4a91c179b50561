"""Generates the manual's reference tables from the code. The running product never imports this package."""
