"""A draft tried out by one person in all roles, and trials kept as scenarios."""
