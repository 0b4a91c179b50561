"""These helpers build files to import, and undo imports."""
