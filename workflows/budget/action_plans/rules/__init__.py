"""Checks an action plan against the eligibility, readiness and envelope tables of its cycle."""
