"""One run of a process: where it stands, what it knows, what has happened."""
