"""The data catalogue, which stores measures, their series and their values with sources.

Each unit has its own catalogue, so that a province can start alone. Values are append-only, so that a number in a
signed plan still leads to its source after a revision. They are stored as decimal text and sorted in Python, because
SQLite has no exact decimal type. Triggers replace the value table's foreign keys, which would slow large imports.
"""
