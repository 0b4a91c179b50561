"""These modules import projects, indicators and chapters into a plan, and export them as a workbook."""
