"""These modules ask offices for data and files, and member provinces for their input to a cluster plan."""
