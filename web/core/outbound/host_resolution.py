"""Resolves host names to IP addresses, and classifies names as public or local."""

from __future__ import annotations

import ipaddress
import re
import socket
from typing import Final
from urllib.parse import urlsplit

_NAME: Final = re.compile(
    r"(?=.{1,253}\Z)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+([a-z]{2,63}|xn--[a-z0-9-]{1,59})", re.IGNORECASE
)
_PRIVATE_TOP_LEVEL_DOMAINS: Final = frozenset(
    {"internal", "invalid", "lan", "local", "localdomain", "localhost", "test"}
)
"""The top-level domains whose names are only meaningful inside one network (RFC 6761, 6762)."""


def is_public_name(host: str) -> bool:
    """Return whether a host could be a public DNS name. An IP address is not one."""
    return _NAME.fullmatch(host) is not None and host.rpartition(".")[2].lower() not in _PRIVATE_TOP_LEVEL_DOMAINS


def is_this_machine(host: str) -> bool:
    """Return whether a host is a loopback address or a localhost name."""
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost" or host.endswith(".localhost")


def is_local_only_url(site_url: str) -> bool:
    """Return whether the site's URL, which invitation links use, works only on this machine."""
    return is_this_machine(urlsplit(site_url).hostname or "")


def resolve_host(host: str, port: int) -> list[tuple[str, int]]:
    """Return every IP address of a host with its port, the preferred one first.

    Raises:
        OSError: The host name cannot be resolved.
    """
    address_infos = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
    return list(dict.fromkeys((str(entry[4][0]), int(entry[4][1])) for entry in address_infos))
