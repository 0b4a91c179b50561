"""What computes for long within a request: others go on meanwhile, and no more is computed at once than cores can."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from typing import Final

from flask import request

COMPUTING: Final = "saanphaen.computing"
"""Under this name a server hands to each request what waits for a core, in the order of coming."""

WAITING: Final = "saanphaen.waiting"
"""The WSGI key of a context manager in which an idle request does not count against the server's thread limit."""

ABANDONED: Final = "saanphaen.abandoned"
"""The WSGI key of a function that tells whether the client has disconnected or the server is stopping."""


def computing() -> AbstractContextManager[None]:
    """Let this request compute for long; `saanphaen serve` sees to the order, other servers have their own."""
    aside: Callable[[], AbstractContextManager[None]] = request.environ.get(COMPUTING, nullcontext)
    return aside()
