"""These helpers operate and inspect pages, with or without a browser."""
