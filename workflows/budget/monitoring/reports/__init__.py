"""Owners' periodic progress reports on the projects of a budget year."""
