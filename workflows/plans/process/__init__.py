"""These modules run and validate the tasks of the plan processes, and change a cycle that is running."""
