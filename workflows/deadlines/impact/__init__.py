"""Calculates the deadline impact of drafts and the latest safe dates of plans.

A task without a due date, or a wait for an outside message, adds time only if it has a timeout or awaits a national
review by letter. See docs/deadlines/analytics.md.
"""
