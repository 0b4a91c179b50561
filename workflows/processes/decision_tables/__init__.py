"""The DMN tables that the application itself evaluates, and what it expects of them."""
