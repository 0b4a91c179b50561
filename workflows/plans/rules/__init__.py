"""These modules define the plan types, steps, process contracts and numbering that the rest of the area uses."""
