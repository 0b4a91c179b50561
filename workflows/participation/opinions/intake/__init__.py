"""These modules receive, import, moderate and export opinions."""
