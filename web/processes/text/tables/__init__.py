"""Parses the cells of decision tables and describes their rules and gaps."""
