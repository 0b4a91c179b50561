"""The pages and tools of the demo."""
