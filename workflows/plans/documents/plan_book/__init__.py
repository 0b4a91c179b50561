"""These modules lay out the plan book for its PDF and Word files."""
