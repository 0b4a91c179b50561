"""Pauses the garbage collector while an import builds its values."""

from __future__ import annotations

import gc
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def collector_paused() -> Iterator[None]:
    """Avoid repeated scans of a large table's tuples. They form no cycles, so reference counting frees them."""
    if not gc.isenabled():  # Another thread has paused it, and will resume it.
        yield
        return
    gc.disable()
    try:
        yield
    finally:
        gc.enable()
