"""These modules answer opinions in groups and track what the answers changed in the plan."""
