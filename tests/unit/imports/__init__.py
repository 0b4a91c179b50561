"""These unit tests cover the readers that all imports share."""
