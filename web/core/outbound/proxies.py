"""Chooses the outbound proxy for a URL from the standard environment variables."""

from __future__ import annotations

import base64
import os
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from ipaddress import ip_address, ip_network
from typing import Final
from urllib.parse import unquote_to_bytes, urlsplit

from saanphaen.web.core.outbound.host_resolution import is_this_machine

PROXY_VARIABLES: Final = frozenset(
    spelling for name in ("https_proxy", "http_proxy", "all_proxy", "no_proxy") for spelling in (name, name.upper())
)


@dataclass(frozen=True, slots=True)
class Proxy:
    """An HTTP proxy. `headers` carry its credentials and must never reach the destination."""

    host: str
    port: int
    headers: Mapping[str, str] = field(repr=False)


def proxy_url_for(url: str) -> str:
    """Return the URL of the proxy to use, or an empty string for a direct connection.

    The variable for the URL's scheme takes precedence over ALL_PROXY, and a lower-case name over its upper-case form.
    Loopback addresses are always contacted directly.
    """
    parts = urlsplit(url)
    host = (parts.hostname or "").rstrip(".")
    port = parts.port or (443 if parts.scheme == "https" else 80)
    proxy = _variable(f"{parts.scheme}_proxy") or _variable("all_proxy")
    exceptions = _variable("no_proxy").lower().replace(",", " ").split()
    if not proxy or is_this_machine(host) or any(_matches(entry, host, port) for entry in exceptions):
        return ""
    return proxy if "://" in proxy else f"http://{proxy}"


def parse_proxy(url: str) -> Proxy | None:
    """Parse `http://[user:password@]host[:port]`, and return None for anything else."""
    try:
        parts = urlsplit(url)
        port = parts.port or 80
    except ValueError:
        return None
    if parts.scheme != "http" or not parts.hostname or parts.path.strip("/") or parts.query or parts.fragment:
        return None
    headers = {}
    if parts.username:
        credentials = unquote_to_bytes(f"{parts.username}:{parts.password or ''}")
        headers["Proxy-Authorization"] = f"Basic {base64.b64encode(credentials).decode()}"
    return Proxy(parts.hostname, port, headers)


def authority(host: str, port: int) -> str:
    """Return `host:port`, with an IPv6 address in brackets."""
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def _variable(name: str) -> str:
    return os.environ.get(name, os.environ.get(name.upper(), "")).strip()


def _matches(entry: str, host: str, port: int) -> bool:
    """Return whether one entry of NO_PROXY covers a host. Names are not resolved.

    An entry is a domain with its subdomains, `host:port`, an IP address, a network or `*`. Addresses and networks match
    only hosts that are written as an IP address.
    """
    with suppress(ValueError):
        return ip_address(host) in ip_network(entry.strip("[]"), strict=False)
    suffix = "." + entry.lstrip("*.").rstrip(".")
    return entry == "*" or f".{host}".endswith(suffix) or f".{authority(host, port)}".endswith(suffix)
