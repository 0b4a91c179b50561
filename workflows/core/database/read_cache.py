"""Lets the parts of one page share the result of a query.

A "reading" is a read-only transaction. The results are cached in its `Session.info`.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from functools import wraps
from typing import Concatenate, ParamSpec, TypeVar

from sqlalchemy.orm import Session

P = ParamSpec("P")
T = TypeVar("T")
Key = TypeVar("Key")


def is_reading(session: Session) -> bool:
    """Return whether a transaction is read-only, so that all its queries see the same snapshot."""
    return bool(session.info.get("read_only"))


def once_per_reading(
    query: Callable[Concatenate[Session, P], T], *, keep_all: bool = True
) -> Callable[Concatenate[Session, P], T]:
    """Cache a query's results for one read-only transaction, in which the data cannot change.

    In any other transaction, the query runs each time. Arguments must be hashable, and callers must not change results.
    """

    @wraps(query)
    def cached(session: Session, /, *arguments: P.args, **options: P.kwargs) -> T:
        if not is_reading(session):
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


def once_per_key(
    query: Callable[Concatenate[Session, Collection[Key], P], Mapping[Key, T]],
) -> Callable[Concatenate[Session, Collection[Key], P], dict[Key, T]]:
    """Cache a query for many keys like `once_per_reading`, and run it only for the keys that are new.

    A page that asks for all its keys first can then look them up one at a time without further statements.
    """

    @wraps(query)
    def cached(session: Session, keys: Collection[Key], /, *arguments: P.args, **options: P.kwargs) -> dict[Key, T]:
        caches: dict[object, tuple[set[Key], dict[Key, T]]]
        caches = session.info.setdefault(query, {}) if is_reading(session) else {}
        loaded_keys, results = caches.setdefault((arguments, *options.items()), (set(), {}))
        if new_keys := [key for key in dict.fromkeys(keys) if key not in loaded_keys]:
            results.update(query(session, new_keys, *arguments, **options))
            loaded_keys.update(new_keys)
        return {key: results[key] for key in keys if key in results}

    return cached


@once_per_reading
def shared_row(session: Session, model: type[T], key: object) -> T:
    """Return a row like `Session.get_one`, and cache it, because the session drops unreferenced rows."""
    return session.get_one(model, key)
