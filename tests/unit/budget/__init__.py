"""These unit tests cover budget files, progress sheets and warning rules."""
