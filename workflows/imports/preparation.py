"""Repeats the preparation of an import while somebody keeps changing what it has read.

An import parses, matches and checks in a reading, so that it holds the write lock only to write. Its transaction first
compares a cheap version of the target with the one that the reading saw.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import Final, TypeVar

from saanphaen.workflows.imports.errors import PreviewOutdated

_ATTEMPTS: Final = 3
Result = TypeVar("Result")


class _PreparationOutdated(Exception):
    """Expected an import and its target as they were when it was prepared, but one has changed."""


def require_unchanged(prepared_from: object, present: object) -> None:
    """Roll back the transaction of an attempt unless two versions are equal. Call this under the target's lock."""
    if present != prepared_from:
        raise _PreparationOutdated


def until_current(attempt: Callable[[], Result]) -> Result:
    """Prepare and apply, again if `require_unchanged` objects. After a few attempts, raise `PreviewOutdated`."""
    for _number in range(_ATTEMPTS):
        with suppress(_PreparationOutdated):
            return attempt()
    raise PreviewOutdated(target=True)
