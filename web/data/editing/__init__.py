"""The pages on which people describe a measure, enter a value and choose between sources."""
