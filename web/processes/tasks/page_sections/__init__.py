"""Prepares the sections of the task page, such as answers, history, required files and warnings."""
