"""Limits concurrent CPU-heavy requests to the number of cores, while other requests continue."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from typing import Final

from flask import request

COMPUTING: Final = "saanphaen.computing"
"""The WSGI key of a context manager that waits for a free core, in order of arrival."""

WAITING: Final = "saanphaen.waiting"
"""The WSGI key of a context manager in which an idle request does not count against the server's thread limit."""

ABANDONED: Final = "saanphaen.abandoned"
"""The WSGI key of a function that returns whether the client has disconnected or the server is stopping."""


def heavy_computation() -> AbstractContextManager[None]:
    """Return a context manager for a long computation. Only `saanphaen serve` queues such requests."""
    cpu_slot: Callable[[], AbstractContextManager[None]] = request.environ.get(COMPUTING, nullcontext)
    return cpu_slot()
