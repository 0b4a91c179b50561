"""Describes the steps, conditions, decision tables and validation findings of a process in plain language."""
