"""Requests: the cases of an office's own processes that a person started."""
