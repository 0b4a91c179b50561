"""Shows the content of a plan's edition, and describes its objects, baselines and measures."""
