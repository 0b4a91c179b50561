"""The pages of the annual action plan."""
