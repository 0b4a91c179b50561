"""These unit tests cover events and timers in the interpreter."""
