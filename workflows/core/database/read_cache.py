"""Lets the parts of one page share the result of a query."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Concatenate, ParamSpec, TypeVar

from sqlalchemy.orm import Session

P = ParamSpec("P")
T = TypeVar("T")


def once_per_reading(
    query: Callable[Concatenate[Session, P], T], *, keep_all: bool = True
) -> Callable[Concatenate[Session, P], T]:
    """Cache a query's results for one read-only transaction, in which the data cannot change.

    In any other transaction, the query runs each time. Arguments must be hashable, and callers must not change results.
    """

    @wraps(query)
    def cached(session: Session, /, *arguments: P.args, **options: P.kwargs) -> T:
        if not session.info.get("read_only"):
            return query(session, *arguments, **options)
        results: dict[object, T] = session.info.setdefault(query, {})
        key = (arguments, *options.items())
        if key not in results:
            if not keep_all:
                results.clear()
            results[key] = query(session, *arguments, **options)
        return results[key]

    return cached


def last_per_reading(query: Callable[Concatenate[Session, P], T]) -> Callable[Concatenate[Session, P], T]:
    """Cache like `once_per_reading`, but keep only the last result, because each is large."""
    return once_per_reading(query, keep_all=False)


@once_per_reading
def shared_row(session: Session, model: type[T], key: object) -> T:
    """Return a row like `Session.get_one`, and keep it: the session alone forgets a row that nothing refers to."""
    return session.get_one(model, key)
