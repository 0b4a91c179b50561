"""The blocks of a chapter, and the calculations that all its readers share (docs/reference/content-format.md)."""
