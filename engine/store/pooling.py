"""The connection options for PostgreSQL: timeouts, and support for a pooler such as PgBouncer."""

from __future__ import annotations

from typing import Any, Final

from sqlalchemy.engine import URL

from saanphaen.engine.errors import InvalidArgument

_PARAMETER: Final = "pooler"
_BY_TRANSACTION: Final = "transaction"
_STATEMENT_MS_PER_SECOND: Final = 900  # The server's statement timeout is 90% of the client's timeout.
# JIT compilation can add hundreds of milliseconds to a one-millisecond query.
_STARTUP_OPTIONS: Final = "-c timezone=UTC -c jit=off"


_LIMITS: Final = {
    "connect_timeout": 8,  # Seconds for each IP address of the host.
    "keepalives_idle": 30,  # Idle seconds before the system sends a keepalive probe.
    "keepalives_interval": 10,
    "keepalives_count": 3,
    "tcp_user_timeout": 30_000,  # Milliseconds within which sent data must be acknowledged.
}


def read_pooling(url: URL, *, timeout: float | None = None) -> tuple[URL, dict[str, Any]]:
    """Return the URL for the driver and the connection options. Options in the URL take precedence.

    With a timeout in seconds, the server cancels a statement shortly before the client would give up.

    `?pooler=transaction` marks a URL that points to a transaction pooler. No statements are then prepared on the
    server, and no startup options are sent, because a pooler cannot pass them on. Timestamps may then arrive in any
    time zone, and are converted to UTC.

    Raises:
        InvalidArgument: `pooler` has any other value.
    """
    pooler = url.query.get(_PARAMETER)
    limits = {name: value for name, value in _LIMITS.items() if name not in url.query}
    if pooler is None:
        timeout_option = "" if timeout is None else f" -c statement_timeout={round(timeout * _STATEMENT_MS_PER_SECOND)}"
        # Keep the host's own options, such as its schema.
        host_options = "".join(f" {option}" for option in url.normalized_query.get("options", ()))
        return url, {"options": _STARTUP_OPTIONS + timeout_option + host_options, **limits}
    if pooler != _BY_TRANSACTION:
        raise InvalidArgument(f"Expected pooler=transaction in the url, but it says pooler={pooler}.")
    return url.difference_update_query([_PARAMETER]), {"prepare_threshold": None, **limits}


def is_pooled(url: URL) -> bool:
    """Return whether a URL points to a connection pooler instead of the server itself."""
    return _PARAMETER in url.query
