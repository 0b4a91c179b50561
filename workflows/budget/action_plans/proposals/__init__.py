"""Proposals: the projects that offices put forward for one year."""
