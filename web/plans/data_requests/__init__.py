"""The pages for data requests: choosing measures, the grid in an office's task, and the replies."""
