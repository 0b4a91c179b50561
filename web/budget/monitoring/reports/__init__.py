"""The report form, the Progress tab and the progress section of a project."""
