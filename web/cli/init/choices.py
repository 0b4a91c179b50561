"""The operator's choices for a new installation, and the settings file that results from them."""

from __future__ import annotations

import os
import secrets
import socket
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Final, Self
from urllib.parse import urlsplit

from saanphaen.web.core.config.databases import sqlite_file
from saanphaen.web.core.config.settings import PREFIX, read_variables
from saanphaen.web.core.config.settings_file import format_setting_line
from saanphaen.web.core.outbound.host_resolution import is_this_machine

_DEFAULT_PORT: Final = 8000
_HOST_VARIABLE: Final = f"{PREFIX}HOST"
_PORT_VARIABLE: Final = f"{PREFIX}PORT"
_MAX_PORTS_TRIED: Final = 100
_FIRST_UNPRIVILEGED_PORT: Final = 1024
# for these, answers override the environment
_ANSWERED: Final = {"DATABASE_URL", "DATA_DIR", "SITE_URL", "SMTP_URL"}
_HEAD: Final = """\
# Saanphaen: the settings of this installation. Its services and the command `saanphaen` read them here.
# NAME=value, one a line; comments have lines of their own. docs/configuration.md tells what there is.
# Pages and workers read them when they begin. After a change `saanphaen doctor` says how to start them anew.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class InstallationChoices:
    """The answers to the questions of `saanphaen init`."""

    database_url: str = field(repr=False)
    data_dir: Path
    site_url: str
    smtp_url: str = field(default="", repr=False)
    mail_from: str = ""
    backup_dir: Path | None = None
    # The settings from environment variables, which override the defaults.
    from_environment: Mapping[str, str] = field(default_factory=dict, repr=False)

    @property
    def folders(self) -> list[Path]:
        """The folders to which the service writes data, a SQLite database and backups."""
        file = sqlite_file(self.database_url)
        folders = (self.data_dir, None if file is None else file.parent, self.backup_dir)
        return list(dict.fromkeys(folder for folder in folders if folder is not None))

    def with_database(self, url: str) -> Self:
        """Return a copy with another database URL."""
        return replace(self, database_url=url)


def settings_text(choices: InstallationChoices, *, audit_key: Path) -> str:
    """Return the text of the settings file, with a new secret key."""
    host, port = listen_address(choices.site_url)
    values = {
        "DATABASE_URL": choices.database_url,
        "DATA_DIR": str(choices.data_dir),
        "SITE_URL": choices.site_url,
        "HOST": host,
        "PORT": str(port),
    }
    if not is_served_directly(choices.site_url):
        values["TRUSTED_PROXIES"] = "1"
    if choices.site_url.startswith("https:"):
        values["COOKIE_SECURE"] = "1"
    if choices.smtp_url:
        values["SMTP_URL"] = choices.smtp_url
        values["MAIL_FROM"] = choices.mail_from
    if choices.backup_dir is not None:
        values["BACKUP_DIR"] = str(choices.backup_dir)
    values["UNITS_MANAGE_STAFF"] = "1"
    values["SECRET_KEY"] = secrets.token_urlsafe(48)
    values["AUDIT_KEY"] = str(audit_key)
    values |= {name: value for name, value in choices.from_environment.items() if name not in _ANSWERED}
    return _HEAD + "".join(f"{format_setting_line(f'SAANPHAEN_{name}', value)}\n" for name, value in values.items())


def settings_from_environment(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the environment's settings in the form of the settings file.

    Paths are made absolute, because the services start in another folder.

    Raises:
        SettingsError: A setting is unknown or invalid.
    """
    parsed_settings = {name.upper(): value for name, value in read_variables(environment).items()}
    return {
        name: str(value.absolute()) if isinstance(value, Path) else environment[PREFIX + name]
        for name, value in parsed_settings.items()
        if PREFIX + name in environment
    }


def default_site_url() -> str:
    """Return a site URL that works on this machine without further set-up."""
    return f"http://127.0.0.1:{os.environ.get(_PORT_VARIABLE) or free_port()}"


def is_served_directly(site_url: str) -> bool:
    """Return whether a site URL implies no reverse proxy, because it is `http://` on an unprivileged port."""
    parts = urlsplit(site_url)
    return parts.scheme == "http" and (parts.port or 0) >= _FIRST_UNPRIVILEGED_PORT


def listen_address(site_url: str) -> tuple[str, int]:
    """Return the host and port on which `saanphaen serve` listens for a site URL.

    The environment takes precedence. Behind a proxy, the default is the loopback interface.
    """
    parts = urlsplit(site_url)
    host = "127.0.0.1"
    port = 0
    if is_served_directly(site_url):
        host = host if is_this_machine(parts.hostname or "") else "0.0.0.0"  # noqa: S104 - the URL is public
        port = parts.port or _DEFAULT_PORT
    return os.environ.get(_HOST_VARIABLE) or host, int(os.environ.get(_PORT_VARIABLE) or port or free_port())


def free_port() -> int:
    """Return the first free port, starting from the default port."""
    ports = range(_DEFAULT_PORT, _DEFAULT_PORT + _MAX_PORTS_TRIED)
    return next((port for port in ports if is_free("127.0.0.1", port)), _DEFAULT_PORT)


def is_free(host: str, port: int) -> bool:
    """Return whether a port can be bound."""
    with socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((host, port))
        except OSError:
            return False
    return True
