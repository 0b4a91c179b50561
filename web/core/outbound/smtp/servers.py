"""Parses the URL of the mail server from the settings."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import Final
from urllib.parse import unquote, urlsplit

from saanphaen.web.core.outbound.host_resolution import is_this_machine
from saanphaen.web.core.outbound.smtp.oauth import OAuthClient

_PORTS: Final = {"smtp": 25, "smtps": 465, "smtp+starttls": 587}


@dataclass(frozen=True, slots=True)
class SmtpServer:
    """The address and credentials of a mail server."""

    scheme: str
    host: str
    port: int
    user: str = ""
    password: str = field(default="", repr=False)
    demo_dir: Path | None = None  # the demo stores emails there and connects to no server
    oauth: OAuthClient | None = None  # signs `user` in with XOAUTH2 instead of the password

    def needs_verified_starttls(self, ip_address: str) -> bool:
        """Return whether a connection to this address of the server must use STARTTLS with a trusted certificate.

        With `smtp://`, that is so whenever credentials would leave this machine.
        """
        signs_in = bool(self.user or self.password or self.oauth)
        is_loopback = is_this_machine(self.host) and is_this_machine(ip_address)
        return self.scheme == "smtp+starttls" or (self.scheme == "smtp" and signs_in and not is_loopback)


def read_address(url: str, *, allow_demo: bool = True) -> SmtpServer:
    """Parse `smtp://[user:password@]host[:port]`. `smtps://` uses TLS at once, and `smtp+starttls://` demands STARTTLS.

    Raises:
        ValueError: The URL does not have this form.
    """
    expected = "smtp://[user:password@]host[:port], smtp+starttls://… or smtps://…"
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError as error:
        raise ValueError(expected) from error
    if allow_demo and parts.scheme == "demo":  # written by Settings.with_demo_mailbox
        return SmtpServer("demo", "demo", 0, demo_dir=Path(unquote(parts.path)))
    if parts.scheme not in _PORTS or not parts.hostname or parts.path.strip("/") or parts.query:
        raise ValueError(expected)
    user = unquote(parts.username or "")
    password = unquote(parts.password or "")
    return SmtpServer(parts.scheme, parts.hostname, port or _PORTS[parts.scheme], user, password)
