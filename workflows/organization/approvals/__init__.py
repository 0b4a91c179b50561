"""Typed commands that one person requests and a second person confirms."""
