"""The page of a process instance, with its state, data and history."""
