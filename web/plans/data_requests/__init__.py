"""Data requests: the choice of measures, the grid in an office's task, and what came back."""
