"""The blocks of a chapter, and the calculations that all its readers share (docs/reference/content-format.md).

A chapter is a flat list of blocks, because merging, comments and comparison rely on stable IDs. A file declares schema
2 only if it uses a feature of that schema, so an untouched plan keeps its hash.
"""
