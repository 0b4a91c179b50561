"""Uses a working copy's change log to list, rewind and undo changes."""
