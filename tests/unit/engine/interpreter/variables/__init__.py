"""These unit tests cover variables and data objects in the interpreter."""
