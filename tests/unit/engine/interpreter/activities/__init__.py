"""These unit tests cover activities, loops and sub-processes in the interpreter."""
