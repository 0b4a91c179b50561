"""These modules record the decisions and remarks of reviewing bodies, and run the national review."""
