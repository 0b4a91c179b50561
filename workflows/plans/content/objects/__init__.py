"""These modules define the objects of a plan and their fields, and how they are encoded, matched and merged."""
