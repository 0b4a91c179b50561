"""Reads the source form of the DMN decisions in a process's files."""

from __future__ import annotations

from collections.abc import Mapping

from saanphaen.engine import Limits, WrittenDecision, written_decisions


def decisions_in(files: Mapping[str, bytes]) -> list[WrittenDecision]:
    """Return all decisions, file by file."""
    tables = (content for name, content in sorted(files.items()) if name.lower().endswith(".dmn"))
    return [decision for content in tables for decision in written_decisions(content, Limits())]
