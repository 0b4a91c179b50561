"""Summaries, totals, search and bulk editing of a plan's projects."""
