"""The options of connections to PostgreSQL: their limits, and what a pool (pgbouncer) before it can pass on."""

from __future__ import annotations

from typing import Any, Final

from sqlalchemy.engine import URL

from engine.errors import InvalidArgument

_PARAMETER: Final = "pooler"
_BY_TRANSACTION: Final = "transaction"
_SOONER: Final = 900  # milliseconds for a second of patience
_AT_START: Final = "-c timezone=UTC -c jit=off"  # to compile a question that takes a millisecond takes hundreds


_LIMITS: Final = {
    "connect_timeout": 8,  # seconds, of each address of the host
    "keepalives_idle": 30,  # seconds without a word, before the system asks whether the other machine is there
    "keepalives_interval": 10,
    "keepalives_count": 3,
    "tcp_user_timeout": 30_000,  # milliseconds, until what was sent has to arrive
}


def read_pooling(url: URL, *, patience: float | None = None) -> tuple[URL, dict[str, Any]]:
    """Return a url as the driver takes it, and the options of its connections; what the url says itself holds.

    With `patience` the server ends statements that take nearly as many seconds: who asked gives up then.

    `?pooler=transaction` in a url says that it leads to such a pool: then no statement is prepared on the server, and
    no option is given at the start that a pool cannot pass on. Moments come in any zone and are read as UTC.

    Raises:
        InvalidArgument: `pooler` says something else.
    """
    said = url.query.get(_PARAMETER)
    limits = {name: value for name, value in _LIMITS.items() if name not in url.query}
    if said is None:
        ends = "" if patience is None else f" -c statement_timeout={round(patience * _SOONER)}"
        own = "".join(f" {each}" for each in url.normalized_query.get("options", ()))  # the host's, such as its schema
        return url, {"options": _AT_START + ends + own, **limits}
    if said != _BY_TRANSACTION:
        raise InvalidArgument(f"Expected pooler=transaction in the url, but it says pooler={said}.")
    return url.difference_update_query([_PARAMETER]), {"prepare_threshold": None, **limits}


def is_pooled(url: URL) -> bool:
    """Tell whether a url leads to a pool instead of the server itself."""
    return _PARAMETER in url.query
