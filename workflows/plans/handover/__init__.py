"""Handles an edition when a task submits or returns it."""
