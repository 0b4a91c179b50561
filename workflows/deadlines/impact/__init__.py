"""Calculates the deadline impact of drafts and the latest safe dates of plans.

See docs/deadlines/analytics.md.
"""
