"""The pages on which administrators repair a process instance, with two-person approval."""
