"""The pages for monitoring a budget year."""
