"""The pages of the call for projects."""
