"""These modules change, import and export holidays."""
