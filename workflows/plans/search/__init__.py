"""Makes plans, their content and their letters searchable."""
