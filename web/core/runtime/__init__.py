"""The Flask application class, logging, request context access and the limit on CPU-heavy requests."""
