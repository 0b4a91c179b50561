"""Parses the URL of the mail server from the settings."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import Final
from urllib.parse import unquote, urlsplit

from web.core.outbound.smtp.oauth import OAuthClient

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


def read_address(url: str, *, allow_demo: bool = True) -> SmtpServer:
    """Parse `smtp://[user:password@]host[:port]`. `smtps://` uses implicit TLS, `smtp+starttls://` STARTTLS.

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
