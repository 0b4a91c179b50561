"""Reaches every shipped task in the demo, and measures its page. See docs/development/task-page-targets.md."""
