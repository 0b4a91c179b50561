"""The entries of budget years and action plans that can be taken back."""
