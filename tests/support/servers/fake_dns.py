"""Resolves host names to loopback ports that the test owns."""

from __future__ import annotations

import socket
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any


def fake_getaddrinfo(names: Mapping[str, Sequence[int]]) -> Callable[..., list[Any]]:
    """Return a replacement for `socket.getaddrinfo` that knows only these names and loopback."""
    names = {"127.0.0.1": (), **names}

    def look_up(host: str, port: int, *_arguments: Any, **_options: Any) -> list[Any]:
        ports = names[host] or [port]
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", ("127.0.0.1", local_port)) for local_port in ports]

    return look_up


@contextmanager
def refusing_port() -> Iterator[int]:
    """Reserve a loopback port that refuses every connection."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield int(reserved.getsockname()[1])
