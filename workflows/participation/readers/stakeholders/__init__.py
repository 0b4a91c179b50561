"""Reads an office's list of stakeholders."""
