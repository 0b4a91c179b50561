"""These modules run draft processes on a separate store with a simulated clock."""
