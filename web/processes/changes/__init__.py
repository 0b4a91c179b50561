"""Describes the differences between two versions or drafts of a process."""
