"""These modules track the status and open remarks of each plan, and notify people of decisions."""
