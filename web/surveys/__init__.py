"""Pages of needs surveys."""
