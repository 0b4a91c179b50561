"""Stored imports: an uploaded file from its preview until it is applied, undone or expired."""
