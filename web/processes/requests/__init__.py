"""The page of a request: its state, its answers and its decisions, around the task on which the reader works."""
