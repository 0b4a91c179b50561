"""Carries what was computed from a content file from a reading into the transaction that follows it.

A result is found by the file's bytes, which the transaction reads again under its locks. If a colleague has changed the
plan in between, the bytes differ and the result is computed anew.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import wraps
from typing import Any, Final, TypeVar

T = TypeVar("T")

_results: Final = ContextVar[dict[tuple[object, bytes], Any] | None]("kept_results", default=None)


@contextmanager
def keeping_results() -> Iterator[None]:
    """Keep the results of all `once_per_file` functions, however large, until the block ends."""
    token = _results.set({})
    try:
        yield
    finally:
        _results.reset(token)


def once_per_file(compute: Callable[[bytes], T]) -> Callable[[bytes], T]:
    """Inside `keeping_results`, call a function that depends on nothing but a file only once for that file."""

    @wraps(compute)
    def kept(file: bytes) -> T:
        if (results := _results.get()) is None:
            return compute(file)
        if (compute, file) not in results:
            results[compute, file] = compute(file)
        result: T = results[compute, file]
        return result

    return kept
