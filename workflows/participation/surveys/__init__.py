"""Rules and data of needs surveys."""
