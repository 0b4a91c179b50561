"""Converts the data of earlier releases once, after the schema is upgraded, so that all other code reads one shape.

Each module of `steps` is one numbered conversion. `docs/recipes/add-a-conversion.md` explains how to write one.
"""
