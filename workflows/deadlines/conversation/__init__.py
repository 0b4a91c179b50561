"""The conversation on a task: comments, questions to colleagues, and requests for more time."""
