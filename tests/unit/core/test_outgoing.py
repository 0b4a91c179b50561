"""The outbound URL check (SSRF protection) rejects hosts that resolve to non-public networks, unless allowed."""

from __future__ import annotations

import socket
from typing import Any

import pytest

from saanphaen.web.core.outbound.http_client import AddressForbidden, check_url, post

PUBLIC = frozenset({"*"})


@pytest.mark.parametrize(
    "number",
    [
        "127.0.0.1",
        "10.0.0.1",
        "172.16.0.1",
        "192.168.1.1",
        "169.254.169.254",
        "100.64.0.1",
        "0.0.0.0",
        "224.0.0.1",
        "255.255.255.255",
        "::1",
        "::",
        "fe80::1%eth0",
        "fc00::1",
        "::ffff:127.0.0.1",
        "::ffff:8.8.8.8",
        "2002:7f00:1::",
        "64:ff9b::7f00:1",
        "ff02::1",
        "2001:0:7f00:1::",
        "192.0.2.1",
        "240.0.0.1",
    ],
)
def test_no_name_leads_into_a_network_that_is_not_public(monkeypatch: pytest.MonkeyPatch, number: str) -> None:
    def looked_up(*_args: Any, **_kwargs: Any) -> list[Any]:
        public, found = ("93.184.215.14", 443), (number, 443)
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", public), (socket.AF_INET, 1, 6, "", found)]

    monkeypatch.setattr(socket, "getaddrinfo", looked_up)
    monkeypatch.setattr(socket, "create_connection", lambda *_: pytest.fail("it was connected"))

    with pytest.raises(AddressForbidden):
        post("https://example.org/", b"", {}, allowed=PUBLIC)


@pytest.mark.parametrize(
    "url",
    [
        "",
        "example.org",
        "//example.org",
        "http://example.org/",
        "ftp://example.org/",
        "https://a@example.org/",
        "https://example.org\\@a/",
        "https://exa mple.org/",
        "https://example.org/\n",
        "https://example.org:x/",
        "https://[::1",
        "https:///a",
        f"https://example.org/{'a' * 1_000}",
        "file:///etc/passwd",
    ],
)
def test_what_is_no_plain_address_of_the_web_is_refused(url: str) -> None:
    with pytest.raises(AddressForbidden):
        check_url(url, PUBLIC)


def test_named_hosts_may_stand_in_our_own_network() -> None:
    named = frozenset({"n8n.lampang.local"})

    assert check_url("http://n8n.lampang.local:5678/a", named)
    assert check_url("https://N8N.lampang.local./a", named)
    with pytest.raises(AddressForbidden):
        check_url("https://example.org/", named)
