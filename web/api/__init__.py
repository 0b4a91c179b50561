"""The HTTP API for other systems: a separate Flask application that ignores cookies."""
