"""Lets a view's first query share a database round trip with the queries that load the signed-in user."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final, TypeVar

from flask import current_app, request

from saanphaen.web.core.composition import Reading

_PREFETCH: Final = "saanphaen_prefetch"
View = TypeVar("View", bound=Callable[..., Any])


def prefetches(queue: Callable[..., None]) -> Callable[[View], View]:
    """Give a view a function that takes a reading and the view's arguments, and queues queries.

    The function runs before the access checks, so it must not raise errors or use any results.
    """

    def mark(view: View) -> View:
        setattr(view, _PREFETCH, queue)
        return view

    return mark


def prefetch_for_view(read: Reading) -> None:
    """Queue the queries that the requested view has declared."""
    if queue := getattr(current_app.view_functions.get(request.endpoint or ""), _PREFETCH, None):
        queue(read, **(request.view_args or {}))
