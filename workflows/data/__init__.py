"""The data catalogue, which stores measures, their series and their values with sources."""
