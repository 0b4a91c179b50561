"""Deploys the shipped processes without replacing the versions that an office has customised."""
