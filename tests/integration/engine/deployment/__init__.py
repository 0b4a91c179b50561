"""These integration tests cover drafts, deployments and diagrams from other tools."""
