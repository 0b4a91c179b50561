"""The pages of the data catalogue."""
