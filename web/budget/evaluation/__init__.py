"""The pages of evaluations and lessons."""
