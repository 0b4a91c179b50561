"""These modules create the invented data of the demo installation."""
