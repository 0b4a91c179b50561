"""The settings: every environment variable, typed, explained, and checked before anything starts."""

from __future__ import annotations

import ipaddress
import re
import secrets
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import timedelta
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import quote, urlsplit

from web.core.config.providers import Provider, missing_beside
from web.core.config.setting_parsers import MIN_SECRET, READERS
from web.core.config.settings_file import MACHINE
from web.core.config.settings_file import VARIABLE as FILE_VARIABLE
from web.core.outbound.host_resolution import is_public_name, is_this_machine
from workflows.core.files.kinds import USUAL

if TYPE_CHECKING:
    from web.core.outbound.smtp import Server

MOST_DISCARDED = 256 * 1024 * 1024  # bytes of a request that is too large
PREFIX = "SAANPHAEN_"


class SettingsError(Exception):
    """Expected usable settings, but some are not; the message lists all of them."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Settings:
    """What an installation may decide. Field names are the variables' names without the prefix, in lower case."""

    database_url: str = field(default="sqlite:///var/saanphaen.db", repr=False)  # also read from DATABASE_URL
    database_server: str = ""  # HOST:PORT of PostgreSQL itself, where the url leads to a pool
    database_patience: timedelta = timedelta(seconds=10)  # that PostgreSQL has for each answer to a page
    data_dir: Path = Path("var")  # uploads, the demo's secret key
    secret_key: str = field(default="", repr=False)  # signs cookies; at least 32 characters
    demo: bool = False  # one-click sign-in, demo clock and mailbox; loopback and demo databases only
    api: bool = False  # serve the HTTP API; the demo always does
    api_rate_limit: int = 12_000  # requests a minute, per service account and server process
    host: str = "127.0.0.1"
    port: int = 8000
    workers: int = 2  # processes of `saanphaen serve`
    threads: int = 8  # of each of them
    cookie_secure: bool = False  # set it wherever the site is served over HTTPS
    trusted_proxies: int = 0  # how many reverse proxies add X-Forwarded-* headers
    session_idle: timedelta = timedelta(minutes=90)  # outlasts the lunch hour of an office
    session_absolute: timedelta = timedelta(hours=12)  # a day with overtime
    sign_in_failures: int = 8  # of one account name, before the next attempt must wait
    sign_in_failures_address: int = 60  # of one address within the window: a provincial office often shares one
    sign_in_window: timedelta = timedelta(minutes=15)  # the longest wait
    invitation_lasts: timedelta = timedelta(days=7)  # up to the end of that day, or of the next working day
    password_link_lasts: timedelta = timedelta(days=1)  # the same, of links for a forgotten password
    help_contact: str = ""  # whom to ask who cannot sign in, as the page shows it; else administrators by name
    sign_in_providers: tuple[Provider, ...] = ()  # whose accounts open this site; the variable names their file
    emergency_account: str = ""  # where it is set, nobody else signs in with a password
    second_factor_roles: frozenset[str] = frozenset()  # roles or candidate groups that must have one; "*" is everybody
    previous_key: str = field(default="", repr=False)  # the replaced factor or secret key, during a rotation
    factor_key: str = field(default="", repr=False)  # encrypts the secrets of second factors; else the secret key does
    single_administrator: bool = False  # who changes a process may put it in force without a second person
    governor_reads_drafts: bool = True  # else who signs a plan reads it only once it is sent on
    public_site: bool = True  # the pages under /p, which anybody reads
    opinion_grace: timedelta = timedelta(minutes=30)  # after a round has closed, for who was typing
    opinions_a_day: int = 30  # of one kind of browser in one network, in a round; more are held
    opinions_alike: int = 10  # with the same words on the same thing in a day; more are held
    release_days: int = 2  # working days in which a person reads what the public has sent
    substance_kinds: tuple[str, ...] = ("target", "issue", "indicator", "project_set")  # any change of one is substance
    least_window_days: int = 0  # a shorter time for the opinions of the public is asked about
    substance_money: int = 10  # per cent of a plan's money that its projects may gain, or lose, before it is
    substance_projects: int = 10  # per cent of its projects that may come or go
    upload_limit: int = 50 * 1024 * 1024  # bytes of one request
    file_limit: int = 50 * 1024 * 1024  # bytes of one file
    upload_files: int = 20  # in one request
    plan_quota: int = 1024 * 1024 * 1024  # bytes of all files of one plan
    upload_types: tuple[str, ...] = USUAL  # kinds of files that are accepted
    keep_notifications: timedelta = timedelta(days=730)
    keep_drafts: timedelta = timedelta(days=365)  # that nobody has changed since
    keep_sessions: timedelta = timedelta(days=90)  # after their end
    keep_reads: timedelta = timedelta(days=730)  # who read which file
    keep_contacts: timedelta = timedelta(days=30)  # of senders of opinions, after they were told
    keep_outbox: timedelta = timedelta(days=30)
    virus_scanner: str = ""  # ClamAV's socket: unix:///path or tcp://host:port; none, unless given
    virus_scanner_limit: int = 25 * 1024 * 1024  # bytes of a file that it looks through: clamd's MaxFileSize
    smtp_url: str = field(default="", repr=False)  # smtp://[user:password@]host[:port], smtps://…, or none: no mail
    smtp_oauth_token_url: str = ""  # with it, the mail server gets an access token (XOAUTH2) instead of a password
    smtp_oauth_client_id: str = ""
    smtp_oauth_client_secret: str = field(default="", repr=False)
    smtp_oauth_refresh_token: str = field(default="", repr=False)  # without it, the client credentials grant is used
    smtp_oauth_scope: str = ""  # for client credentials, Microsoft 365's by default
    mail_from: str = ""  # address of the sender; needed with smtp_url
    site_url: str = ""  # https://plans.example.go.th: where messages that leave lead to
    webhook_hosts: frozenset[str] = frozenset()  # to which people may have messages sent; "*" is every public one
    line_token: str = field(default="", repr=False)  # channel access token of a LINE official account
    line_secret: str = field(default="", repr=False)  # its channel secret
    line_account: str = ""  # its LINE ID (@123abcde), by which people find it
    line_api: str = "https://api.line.me"
    push_key: Path | None = None  # the file of the key (VAPID) that signs web push; needs the extra "push"
    push_hosts: frozenset[str] = frozenset({"*"})  # of push services
    ckan_hosts: frozenset[str] = frozenset({"*"})  # of subscribed catalogues and their files
    audit_key: Path | None = None  # the file of the key that signs the anchors of the audit trail
    audit_interval: timedelta = timedelta(hours=1)  # between two anchors
    audit_export_dir: Path | None = None  # anchors are also written there, best on another machine
    metrics_token: str = field(default="", repr=False)  # who has it reads /metrics; without one, this machine alone
    audit_mail_to: tuple[str, ...] = ()  # anchors are also sent there
    backup_dir: Path | None = None  # where the nightly backups are kept
    backups_kept: int = 14  # good ones, whatever their age
    log_level: str = "INFO"
    log_format: str = "json"  # or "text"
    settings: Path | None = field(default=None, compare=False)  # the file that they were read from

    @classmethod
    def from_env(
        cls, environment: Mapping[str, str], *, signs: bool = True, places: Mapping[str, str] | None = None
    ) -> Settings:
        """Read and check all variables; `signs` is False for commands that sign no cookies and need no key.

        `places` says of variables where they stand, if not in the environment.

        Raises:
            SettingsError: A variable is unknown or has an unusable value, or a needed one is missing.
        """
        values = read_variables(environment, places)
        return cls(**values).checked(signs=signs)  # type: ignore[arg-type]  # each value comes from its field's reader

    def checked(self, *, signs: bool = True) -> Settings:
        """Return these settings, completed with the demo's own key.

        Raises:
            SettingsError: The settings do not fit together.
        """
        if self.demo and not _is_loopback(self.host):
            raise SettingsError(f"SAANPHAEN_HOST: expected a loopback address in demo mode, but found {self.host!r}")
        if self.smtp_url and not self.mail_from:
            raise SettingsError("SAANPHAEN_MAIL_FROM: expected the sender's address, since SAANPHAEN_SMTP_URL is set")
        if self.audit_mail_to and not self.smtp_url:
            raise SettingsError("SAANPHAEN_SMTP_URL: expected a mail server, since SAANPHAEN_AUDIT_MAIL_TO is set")
        self._check_smtp_oauth()
        if bool(self.line_token) != bool(self.line_secret):
            raise SettingsError("SAANPHAEN_LINE_TOKEN, SAANPHAEN_LINE_SECRET: expected both or none")
        if told := missing_beside(self.sign_in_providers, self.site_url, self.emergency_account):
            raise SettingsError(told)
        seals = self.webhook_hosts or self.push_key is not None
        if seals and not (self.demo or self.factor_key or self.secret_key):
            raise SettingsError(
                "SAANPHAEN_SECRET_KEY: expected the key of the pages also here, since secrets of webhooks and web push"
                " are sealed with it"
            )
        if self.demo and not self.secret_key:
            return self.with_secret(_kept_secret(self.data_dir / "demo-secret-key"))
        if signs and len(self.secret_key) < MIN_SECRET:
            raise SettingsError(
                f"SAANPHAEN_SECRET_KEY: expected at least {MIN_SECRET} characters; `saanphaen secret` makes one"
            )
        return self

    def _check_smtp_oauth(self) -> None:
        required = ("smtp_oauth_token_url", "smtp_oauth_client_id", "smtp_oauth_client_secret")
        if not any(getattr(self, name) for name in (*required, "smtp_oauth_refresh_token", "smtp_oauth_scope")):
            return
        if missing := [PREFIX + name.upper() for name in ("smtp_url", *required) if not getattr(self, name)]:
            raise SettingsError(f"{', '.join(missing)}: expected a value, since email is set up to use OAuth")
        server = self.mail_server
        if server.password:
            raise SettingsError("SAANPHAEN_SMTP_URL: expected no password, since email is set up to use OAuth")
        if server.scheme == "smtp" and not is_this_machine(server.host):
            raise SettingsError("SAANPHAEN_SMTP_URL: expected smtp+starttls:// or smtps://, to encrypt the OAuth token")

    @property
    def mail_server(self) -> Server:
        """The server in `smtp_url`, with the credentials that every sender of email uses."""
        from web.core.outbound.smtp import OAuthClient, read_address

        server = read_address(self.smtp_url)
        if not self.smtp_oauth_token_url:
            return server
        client = OAuthClient(
            token_url=self.smtp_oauth_token_url,
            client_id=self.smtp_oauth_client_id,
            client_secret=self.smtp_oauth_client_secret,
            refresh_token=self.smtp_oauth_refresh_token,
            scope=self.smtp_oauth_scope,
        )
        return replace(server, user=server.user or self.mail_from, oauth=client)

    def with_demo_mailbox(self) -> Settings:
        """Return these settings with all email going to the demo's mailbox, unless a mail server is configured."""
        if self.smtp_url:
            return self
        mailbox = f"demo:{quote(str(self.demo_dir.absolute()))}"
        return replace(self, smtp_url=mailbox, mail_from="saanphaen@demo.example", site_url=self.site_on_paper)

    @property
    def demo_dir(self) -> Path:
        """The folder with the demo's clock offset and mailbox."""
        return self.data_dir / "demo-state"

    @property
    def largest_file(self) -> int:
        """How many bytes one file may have: what the virus scanner would pass without looking is not accepted."""
        scanned = [self.virus_scanner_limit] if self.virus_scanner else []
        return min(self.file_limit, self.upload_limit, *scanned)

    @property
    def site_on_paper(self) -> str:
        """Where the QR codes of printed forms lead; the demo knows its own address."""
        return self.site_url or (f"http://127.0.0.1:{self.port}" if self.demo else "")

    @property
    def push_contact(self) -> str:
        """Whom push services may ask about our messages (RFC 8292, 2.1); empty where some would refuse them."""
        sender, site = self.mail_from, urlsplit(self.site_url)
        if re.fullmatch(r"[!-?A-~]+", sender.rpartition("@")[0]) and is_public_name(sender.rpartition("@")[2]):
            return f"mailto:{sender}"
        return f"https://{site.hostname}" if site.scheme == "https" and is_public_name(site.hostname or "") else ""

    @property
    def own_file(self) -> Path | None:
        """The settings file of an installation in a folder of its own; None for that of the machine."""
        return None if self.settings == MACHINE else self.settings

    def with_secret(self, secret_key: str) -> Settings:
        """Return these settings with a secret key."""
        values = {name: getattr(self, name) for name in type(self).__dataclass_fields__}
        return Settings(**{**values, "secret_key": secret_key})


def read_setting(name: str, text: str) -> object:
    """Return the value of one setting, by the name of its field.

    Raises:
        ValueError: It cannot be used; the message says what was expected.
    """
    return READERS.get(name, str)(text)


def read_variables(environment: Mapping[str, str], places: Mapping[str, str] | None = None) -> dict[str, object]:
    """Return each setting that an environment names, by its field's name.

    Raises:
        SettingsError: A variable is unknown or has an unusable value.
    """
    problems: list[str] = []
    values: dict[str, object] = {}
    known = {f"{PREFIX}{name.upper()}": name for name in Settings.__dataclass_fields__}
    for variable, text in sorted(environment.items()):
        if not variable.startswith(PREFIX) or variable == FILE_VARIABLE:
            continue
        name = known.get(variable)
        place = f" ({places[variable]})" if places and variable in places else ""
        if name is None:
            problems.append(f"{variable}{place}: expected one of {', '.join(sorted(known))}")
            continue
        try:
            values[name] = READERS.get(name, str)(text)
        except ValueError as error:
            problems.append(f"{variable}{place}: expected {error}, but found {_shown(name, text)}")
    if environment.get("DATABASE_URL"):
        values.setdefault("database_url", environment["DATABASE_URL"])
    if problems:
        raise SettingsError("; ".join(problems))
    return values


def _shown(name: str, text: str) -> str:
    return "***" if any(part in name for part in ("secret", "url", "_key", "token")) else repr(text)


def _is_loopback(host: str) -> bool:
    if host == "localhost":
        return True
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def _kept_secret(path: Path) -> str:
    """Return the key in this file; several processes and restarts must agree on it, so it is written once."""
    path.parent.mkdir(parents=True, exist_ok=True)
    try:
        with path.open("x", encoding="ascii") as file:
            path.chmod(0o600)
            file.write(secrets.token_urlsafe(48))
    except FileExistsError:
        pass
    return path.read_text("ascii")
