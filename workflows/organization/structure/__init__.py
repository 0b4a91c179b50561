"""These modules describe offices, districts and regions, and which units an installation serves."""
