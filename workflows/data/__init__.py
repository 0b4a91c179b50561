"""The data catalogue: measures, their series, and values with a source."""
