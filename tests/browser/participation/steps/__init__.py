"""The steps of the participation year, one module for each feature."""
