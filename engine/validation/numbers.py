"""Checks the integer settings of a diagram."""

from __future__ import annotations

from saanphaen.engine.bpmn.model import Expression


def is_whole_number(expression: Expression, lowest: int, highest: int | None = None) -> bool:
    """Return whether a literal is an integer within a range. A FEEL expression is always accepted."""
    if expression.is_feel:
        return True
    text = expression.text.strip()
    if not (text.isascii() and text.isdigit() and len(text) < 10):  # noqa: PLR2004 - no larger number makes sense
        return False
    return lowest <= int(text) and (highest is None or int(text) <= highest)
