"""Pages of committee meetings."""
