"""Names of hosts as a test wants them: each stands for ports of loopback that the test itself has opened, or holds closed."""

from __future__ import annotations

import socket
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any


def looked_up(names: Mapping[str, Sequence[int]]) -> Callable[..., list[Any]]:
    """Return what to put in the place of `socket.getaddrinfo`: it knows these names, and loopback itself."""
    names = {"127.0.0.1": (), **names}

    def look_up(host: str, port: int, *_arguments: Any, **_options: Any) -> list[Any]:
        ports = names[host] or [port]
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", ("127.0.0.1", each)) for each in ports]

    return look_up


@contextmanager
def nobody() -> Iterator[int]:
    """Hold a port of loopback at which nobody answers: every line to it is refused."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield int(held.getsockname()[1])
