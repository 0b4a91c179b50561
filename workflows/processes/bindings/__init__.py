"""Connects the records of features to their process instances, so that the diagram decides what happens next."""
