"""The pages of a budget year: overview, projects, statements and history."""
