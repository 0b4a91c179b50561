"""Registers a running year from an office's own sheet, and imports later versions of that sheet."""
