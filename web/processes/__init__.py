"""The pages on which administrators edit, deploy, migrate and repair processes."""
