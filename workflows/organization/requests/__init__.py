"""Keeps each request within its circle of readers.

A request is a case of an office's own process that a person started. `readers` holds the rules, and `recording` stores
the facts from which they decide.
"""
