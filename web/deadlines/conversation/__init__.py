"""The conversation on a task, and the pages on which people comment, ask, answer and give time."""
