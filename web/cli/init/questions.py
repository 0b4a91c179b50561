"""The questions of `saanphaen init`, with their explanations, defaults and validation."""

from __future__ import annotations

import os
import socket
import sys
from pathlib import Path
from typing import Final
from urllib.parse import quote, urlsplit

import click
from flask_babel import gettext as _
from sqlalchemy import make_url
from sqlalchemy.exc import ArgumentError

from saanphaen.web.cli.administration.scope import describe_separate_server, read_scope
from saanphaen.web.cli.init.administrator import FirstAdministrator
from saanphaen.web.cli.init.choices import InstallationChoices, default_site_url, is_free, listen_address
from saanphaen.web.cli.init.interview import Interview
from saanphaen.web.core.config.databases import is_persistent, sqlite_file
from saanphaen.web.core.config.settings import read_setting
from saanphaen.web.core.outbound.host_resolution import is_this_machine
from saanphaen.web.organization.accounts.service import clean_login
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.core.typed_values.email_lists import read_typed_addresses

_DATABASE_KINDS: Final = ("sqlite", "postgresql")
_MAX_NAME_LENGTH: Final = 200
_ADMINISTRATOR: Final = "ผู้ดูแลระบบ"


def ask_installation_choices(interview: Interview, *, default_data_dir: Path) -> InstallationChoices:
    """Ask for the data folder, the database, the site URL and the mail server."""
    data_dir = interview.answer(
        "data-dir",
        _("Data folder"),
        _("Uploaded files are kept here, and the database, unless it is on a server."),
        default=str(default_data_dir),
        read=_read_folder,
    )
    database = interview.answer(
        "database",
        _("Database"),
        _(
            "A SQLite file needs no set-up and is enough for a province on one machine. PostgreSQL is recommended for "
            "the whole country and needed for several machines. To use it, give an existing, empty database: "
            "postgresql://user@host/name"
        ),
        default=f"sqlite:///{data_dir / 'saanphaen.db'}",
        read=_read_database,
    )
    site = interview.answer(
        "site-url",
        _("Site URL"),
        _(
            "The public URL, such as https://plans.example.go.th, used for links in messages. The default is for "
            "trying the system on this machine and can be changed later."
        ),
        default=default_site_url(),
        read=_read_site,
    )
    server = interview.answer(
        "mail-server",
        _("Mail server"),
        _(
            "Invitations, reminders and forgotten passwords go by email: smtp+starttls://user@host, smtps://… or "
            "smtp://host. Without one (Enter) you hand links over yourself."
        ),
        default="",
        read=_read_server,
    )
    if not server:
        return InstallationChoices(database_url=database, data_dir=data_dir, site_url=site)
    sender = interview.answer(
        "mail-from",
        _("Sender"),
        _("The address from which its messages come."),
        default=f"saanphaen@{_sender_domain(site, server)}",
        read=read_address,
    )
    server = _with_password(interview, server)
    return InstallationChoices(
        database_url=database, data_dir=data_dir, site_url=site, smtp_url=server, mail_from=sender
    )


def ask_administrator(interview: Interview) -> FirstAdministrator:
    """Ask who the first administrator is."""
    name = interview.answer(
        "admin-name",
        _("Name of the first administrator"),
        _("Including title, as it should appear in the history. This person invites everyone else."),
        default=_ADMINISTRATOR,
        read=_read_name,
    )
    email = interview.answer(
        "admin-email",
        _("Email address"),
        _("For messages and a forgotten password; Enter for none."),
        default="",
        read=lambda text: read_address(text) if text.strip() else "",
    )
    login = interview.answer(
        "admin-login",
        _("Account name"),
        _("The name this person signs in with."),
        default=email.partition("@")[0] or "admin",
        read=_read_login,
    )
    return FirstAdministrator(name, email, login)


def ask_scope(interview: Interview) -> str:
    """Ask which area the installation serves."""
    choices = _("A province (TH-55), a cluster (NU2) or the nation (TH), by code or name. It can be changed later.")
    try:
        return interview.answer(
            "serves",
            _("Unit that this installation serves"),
            f"{describe_separate_server()} {choices}",
            default=NATION,
            read=read_scope,
        )
    except click.Abort as abort:
        if sys.stdin.isatty() or not isinstance(abort.__context__, EOFError):
            raise
        return NATION  # piped answers may end before this last question


def ask_database_password(interview: Interview, url: str) -> str:
    """Prompt for the database password, and return the URL with that password."""
    parsed = make_url(url)
    prompt = _("Password of %(user)s on %(host)s", user=parsed.username, host=parsed.host)
    return parsed.set(password=interview.secret(prompt)).render_as_string(hide_password=False)


def _with_password(interview: Interview, server: str) -> str:
    parts = urlsplit(server)
    if not parts.username or parts.password or not interview.may_prompt:
        return server
    prompt = _("Password of %(user)s on %(host)s", user=parts.username, host=parts.hostname)
    password = quote(interview.secret(prompt), safe="")
    address = parts.netloc.rpartition("@")[2]
    return parts._replace(netloc=f"{parts.username}:{password}@{address}").geturl() if password else server


def _read_folder(text: str) -> Path:
    if not text.strip():
        raise ValueError(_("Expected a folder."))
    return Path(os.path.abspath(Path(tidy(text)).expanduser()))  # noqa: PTH100 - does not resolve symlinks


def _read_database(text: str) -> str:
    try:
        url = make_url(text.strip())
    except (ArgumentError, ValueError) as error:
        raise ValueError(_("Expected sqlite:///FILE or postgresql://user@host/name.")) from error
    text = url.render_as_string(hide_password=False)
    if url.get_backend_name() not in _DATABASE_KINDS or not is_persistent(text):
        raise ValueError(_("Expected sqlite:///FILE or postgresql://user@host/name."))
    path = sqlite_file(text)
    return text if path is None else url.set(database=str(path.absolute())).render_as_string(hide_password=False)


def _read_site(text: str) -> str:
    try:
        site = str(read_setting("site_url", canonical(text)))
    except ValueError:
        site = ""
    if not site:
        raise ValueError(_("Expected the address of this site with https:// or http:// before it."))
    host, port = listen_address(site)
    if not is_free(host, port):
        raise ValueError(_("Expected a port that is free, but another program listens on %(port)s.", port=port))
    return site


def _read_server(text: str) -> str:
    try:
        return str(read_setting("smtp_url", canonical(text)))
    except ValueError as error:
        raise ValueError(_("Expected smtp://host, smtp+starttls://user@host or smtps://user@host.")) from error


def read_address(text: str) -> str:
    """Validate and return an email address.

    Raises:
        ValueError: The text is not exactly one email address.
    """
    addresses = read_typed_addresses(text)
    if len(addresses) != 1 or addresses[0] != canonical(text).lower():
        raise ValueError(_("Expected an email address, such as somchai@example.go.th."))
    return addresses[0]


def _read_name(text: str) -> str:
    name = tidy(text)
    if not name or len(name) > _MAX_NAME_LENGTH:
        raise ValueError(_("Expected a name."))
    return name


def _read_login(text: str) -> str:
    login = clean_login(canonical(text))
    if not login or " " in login:
        raise ValueError(_("Expected a name without spaces."))
    return login


def _sender_domain(site: str, server: str) -> str:
    """Return the site's host if it is a real domain name, and otherwise the mail server's or this machine's name."""
    host = urlsplit(site).hostname or ""
    if not is_this_machine(host) and not host.replace(".", "").isdigit() and "." in host:
        return host
    return urlsplit(server).hostname or socket.getfqdn()
