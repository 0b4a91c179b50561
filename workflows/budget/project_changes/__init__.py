"""Changes to the projects of a budget year."""
