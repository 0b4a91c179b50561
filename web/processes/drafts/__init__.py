"""Drafts of processes: begun, commented on, proposed, and approved by a second person."""
