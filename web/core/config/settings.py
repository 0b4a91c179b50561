"""Defines the settings, which are read from environment variables and validated at start-up."""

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

from saanphaen.web.core.config.providers import Provider, describe_missing_setting
from saanphaen.web.core.config.setting_parsers import MIN_SECRET_LENGTH, SETTING_PARSERS
from saanphaen.web.core.config.settings_file import MACHINE
from saanphaen.web.core.config.settings_file import SETTINGS_FILE_VARIABLE as FILE_VARIABLE
from saanphaen.web.core.outbound.host_resolution import is_public_name
from saanphaen.workflows.core.files.kinds import DEFAULT_KINDS

if TYPE_CHECKING:
    from saanphaen.web.core.outbound.smtp import SmtpServer

MAX_DISCARDED_BYTES = 256 * 1024 * 1024  # the most that is read and discarded of an oversized request
PREFIX = "SAANPHAEN_"


class SettingsError(Exception):
    """Expected usable settings, but some are not; the message lists all of them."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Settings:
    """The settings of an installation. A field's name is its variable's name in lower case, without the prefix.

    `make reference` copies each section's defaults and descriptions into the manual.
    """

    # --- Database and storage
    database_url: str = field(default="sqlite:///var/saanphaen.db", repr=False)
    """The SQLite or `postgresql://` URL of the database. If this is unset and `DATABASE_URL` is set, that is used."""
    database_server: str = ""
    """The `HOST:PORT` of PostgreSQL itself. Backups need it when the database URL points at
    [pgbouncer](docs/administration/deployment.md#pgbouncer)."""
    database_patience: timedelta = timedelta(seconds=10)
    """The [timeout](docs/reference/size-limits.md#operation) in seconds for each PostgreSQL query in a web
    request."""
    data_dir: Path = Path("var")
    """The folder for uploaded files. The demo also stores its secret key there."""
    backup_dir: Path | None = None
    """The folder for [nightly backups](docs/administration/backups.md)."""
    backups_kept: int = 14
    """The number of good nightly backups to keep, regardless of their age."""
    backup_file_store: bool = False
    """Whether nightly backups share one copy of each upload in a
    [file store](docs/administration/backups.md#copy-each-file-once), instead of each containing all uploads."""
    recovery_window: timedelta = timedelta(days=14)
    """The number of days for which the file store keeps a deleted upload, so that
    [point-in-time recovery](docs/administration/backups.md#point-in-time-recovery) finds it."""

    # --- Web server
    secret_key: str = field(default="", repr=False)
    """The [key](docs/administration/keys.md) that signs cookies and links, at least 32 characters long. The web server
    requires it except in demo mode. `saanphaen secret` generates one."""
    site_url: str = ""
    """The site's public URL, used for links in notifications and QR codes on printed forms. Without it, notifications
    have no links and forms have no QR code."""
    host: str = "127.0.0.1"
    """The address on which the web server listens."""
    port: int = 8000
    """The port on which the web server listens."""
    workers: int = 2
    """The number of web processes. It does not affect background workers."""
    threads: int = 8
    """The maximum number of threads per web process."""
    cookie_secure: bool = False
    """With `1`, the session cookie is always marked `Secure`. With `0`, it is marked only for HTTPS requests. If
    `SAANPHAEN_SITE_URL` uses HTTPS, the default is `1`, and it also redirects browsers there when they bypass the proxy
    over HTTP."""
    trusted_proxies: int = 0
    """The number of [reverse proxies](docs/administration/deployment.md#nginx) that add `X-Forwarded-*` headers."""
    api: bool = False
    """`1` serves the [HTTP API](docs/api/README.md). The demo always serves it."""
    api_rate_limit: int = 12_000
    """The maximum number of API requests a minute, per service account and web process."""
    demo: bool = False
    """`1` enables demo mode, which lists the demo users on the sign-in page. Without a demo key, it works only on a
    loopback address. It also makes `demo.db` in the data folder the default database. As an environment variable, it
    makes commands ignore `/etc/saanphaen/environment`. The server and the worker refuse a database that the demo did
    not create."""
    demo_key: str = field(default="", repr=False)
    """The key that guards a [shared demo](docs/simulation/demo.md#share-the-demo). `saanphaen demo --share` makes a new
    one at each start, so do not set it."""

    # --- Sign-in and permissions
    session_idle: timedelta = timedelta(minutes=90)
    """The minutes of inactivity after which a session ends. The default outlasts a lunch break."""
    session_absolute: timedelta = timedelta(hours=12)
    """The maximum length of a session in minutes, even if it is active. The default covers a working day with
    overtime."""
    sign_in_failures: int = 8
    """The failed sign-ins allowed per account name before further attempts are delayed. `0` disables the limit."""
    sign_in_failures_address: int = 60
    """The failed sign-ins allowed per IP address before further attempts are delayed. `0` disables the limit. A
    provincial office often shares one address."""
    sign_in_window: timedelta = timedelta(minutes=15)
    """The longest sign-in delay in minutes. It is also the period over which an IP address's attempts are counted."""
    invitation_lasts: timedelta = timedelta(days=7)
    """The days for which an invitation link is valid. For future staff, the period starts on their first day. The link
    expires at the end of the last day, or of the next working day if that is a day off."""
    password_link_lasts: timedelta = timedelta(days=1)
    """The days for which a password reset link is valid. Like an invitation, it expires at the end of a working day."""
    help_contact: str = ""
    """The contact for users who cannot sign in, shown in account emails and on the password reset page. If it is unset,
    that page names up to three administrators."""
    sign_in_providers: tuple[Provider, ...] = ()
    """The file that defines OpenID Connect providers for single sign-on. It requires `SAANPHAEN_SITE_URL`."""
    emergency_account: str = ""
    """If set, only this account may sign in with a password. Everyone else must use single sign-on."""
    second_factor_roles: frozenset[str] = frozenset()
    """Who must use two-factor authentication: a list of roles (`system_admin`) or roles in one area (`governor@TH-52`),
    or `*` for everyone. Outside the demo, administrators always must."""
    previous_key: str = field(default="", repr=False)
    """The old secret key or factor key, while you [replace it](docs/administration/keys.md#replace-a-key). It opens no
    session or token."""
    factor_key: str = field(default="", repr=False)
    """The key that encrypts stored secrets, such as those of authenticators, at least 32 characters long. If it is
    unset, the secret key is used."""
    single_administrator: bool = False
    """With `1`, an administrator can make changes without [two-person
    approval](docs/organization/access-control.md), even when other administrators exist."""
    units_manage_staff: bool = False
    """With `1`, appointing anybody but an administrator invites them, and [provinces and clusters look after their
    own staff](docs/organization/README.md#units-that-look-after-their-own-staff). `saanphaen init` sets it for a new
    installation."""
    governor_reads_drafts: bool = True
    """With `0`, governors, their deputies and heads of province clusters cannot read a plan's draft until its authors
    submit it."""

    # --- Public consultation
    public_site: bool = True
    """`0` disables the public site. All its URLs then return 404."""
    opinion_grace: timedelta = timedelta(minutes=30)
    """The minutes after a consultation closes during which an opinion form that was already open can still be
    submitted."""
    opinions_a_day: int = 30
    """The opinions accepted from one sender per day. Further ones are held for moderation. `0` holds all. A sender is
    one kind of browser in one network."""
    opinions_alike: int = 10
    """The opinions with the same text accepted per day. Further ones are held for moderation. `0` holds all."""
    release_days: int = 2
    """The working days within which staff should review an opinion from the public."""
    least_window_days: int = 0
    """A planner who schedules a public comment period shorter than this many days must confirm it."""

    # --- Substantial changes to a plan
    substance_kinds: tuple[str, ...] = ("target", "issue", "indicator", "project_set")
    """The kinds of plan content in which a change is substantial. Baselines, actual values, sources, owners, links and
    the indicators of projects do not count."""
    substance_money: int = 10
    """A change is substantial if projects gain or lose more than this percentage of the plan's budget."""
    substance_projects: int = 10
    """A change is substantial if more than this percentage of the projects is added or removed."""

    # --- Uploads
    upload_limit: int = 50 * 1024 * 1024
    """The maximum size in bytes of a request with files, including a task form. Task forms without files are limited
    to 32 MB, and other requests to 4 MB."""
    file_limit: int = 50 * 1024 * 1024
    """The maximum size in bytes of one file."""
    upload_files: int = 20
    """The maximum number of files in one request."""
    plan_quota: int = 1024 * 1024 * 1024
    """The maximum total size in bytes of one plan's files."""
    upload_types: tuple[str, ...] = DEFAULT_KINDS
    """The accepted file types. You can add `pptx`, `odt`, `ods`, `png` and `jpg`. Attachments, files sent with data,
    attendance sheets and opinion forms may always be `png` or `jpg`."""
    virus_scanner: str = ""
    """The socket of the [ClamAV virus scanner](docs/administration/privacy.md), as `unix:///path` or
    `tcp://host:3310`."""
    virus_scanner_limit: int = 25 * 1024 * 1024
    """The largest file in bytes that ClamAV scans (`MaxFileSize` in `clamd.conf`). If a scanner is set, larger uploads
    are refused."""

    # --- Notifications
    smtp_url: str = field(default="", repr=False)
    """The mail server, as `smtp://host`, `smtp+starttls://user:password@host` or `smtps://user:password@host`."""
    smtp_oauth_token_url: str = ""
    """The token endpoint for [signing in to the mail server with OAuth](docs/notifications/README.md) instead of a
    password. It requires the client ID and the client secret."""
    smtp_oauth_client_id: str = ""
    """The OAuth client ID for the mail server."""
    smtp_oauth_client_secret: str = field(default="", repr=False)
    """The OAuth client secret for the mail server."""
    smtp_oauth_refresh_token: str = field(default="", repr=False)
    """The refresh token, which Google needs. Without it, Saanphaen uses the client credentials grant."""
    smtp_oauth_scope: str = ""
    """The scope to request. If it is empty, client credentials use `https://outlook.office365.com/.default`."""
    mail_from: str = ""
    """The sender address for email. It is required if a mail server is set."""
    webhook_hosts: frozenset[str] = frozenset()
    """The hosts to which users may direct webhooks. You may list internal hosts. `*` allows every public host."""
    line_token: str = field(default="", repr=False)
    """The channel access token of an official account on the LINE messaging service."""
    line_secret: str = field(default="", repr=False)
    """The channel secret of the LINE account. Set both the token and the secret, or neither."""
    line_account: str = ""
    """The ID of the LINE official account, shown to users as a link and a QR code."""
    line_api: str = "https://api.line.me"
    """The base URL of LINE's Messaging API."""
    push_key: Path | None = None
    """The file with the VAPID key that signs browser push notifications. It requires the `push` extra."""
    push_hosts: frozenset[str] = frozenset({"*"})
    """The push service hosts that Saanphaen may contact."""

    # --- Data subscriptions
    ckan_hosts: frozenset[str] = frozenset({"*"})
    """The hosts from which [subscriptions](docs/data/open-data.md) may download. `*` allows every public host over
    HTTPS. You may list internal hosts. An empty value allows none."""

    # --- Data retention
    keep_notifications: timedelta = timedelta(days=730)
    """The days for which notifications are kept."""
    keep_drafts: timedelta = timedelta(days=365)
    """The days for which unsubmitted form drafts and test runs of processes are kept after their last change."""
    keep_sessions: timedelta = timedelta(days=90)
    """The days for which sessions, invitations and password reset links are kept after they end. The minimum is 90."""
    keep_reads: timedelta = timedelta(days=730)
    """The days for which records of who read which file are kept. The minimum is 90."""
    keep_outbox: timedelta = timedelta(days=30)
    """The days for which events queued for other programs are kept."""
    keep_contacts: timedelta = timedelta(days=30)
    """The days for which a citizen's contact details are kept after they were notified of the answer to their opinion.
    For an accepted opinion, they stay until the plan's process ends, but at most for 730 days plus this period. The
    period also applies to [invitees](docs/participation/README.md)."""

    # --- Audit log
    audit_key: Path | None = None
    """The file with the private key that signs audit anchors. Without it, no anchors are made."""
    audit_interval: timedelta = timedelta(hours=1)
    """The minutes between audit anchors."""
    audit_export_dir: Path | None = None
    """A folder to which the worker copies every audit anchor. It should be on another machine."""
    audit_mail_to: tuple[str, ...] = ()
    """The addresses to which the worker emails every audit anchor."""

    # --- Office seal
    office_key: Path | None = None
    """The file with the key that seals signed documents. If it is unset, `office-key.pem` in the data folder is used.
    To create or replace the key, the service account must be able to write to the file's folder."""
    timestamp_url: str = field(default="", repr=False)
    """The URL of an RFC 3161 timestamp service. If it needs a password, write `https://user:password@host/path` and
    percent-encode special characters. If it fails, a seal has no timestamp."""

    # --- Logging and metrics
    log_level: str = "INFO"
    """The lowest level that is logged: `DEBUG`, `INFO`, `WARNING` or `ERROR`."""
    log_format: str = "json"
    """The [log format](docs/reference/log-events.md): `json` or `text`."""
    address_log: str = "nobody"
    """Whose IP addresses are [logged for 90 days](docs/administration/privacy.md#the-address-log): `nobody`, `staff`
    (while they are signed in) or `everybody`. The public privacy notice follows this setting."""
    metrics_token: str = field(default="", repr=False)
    """The bearer token for [`/metrics`](docs/administration/README.md#prometheus-metrics), at least 32 characters
    long. Without it, only this machine can read the metrics."""

    settings: Path | None = field(default=None, compare=False)  # the file that they were read from

    @classmethod
    def from_env(
        cls, environment: Mapping[str, str], *, signs_cookies: bool = True, places: Mapping[str, str] | None = None
    ) -> Settings:
        """Read and check all variables. A command that passes `signs_cookies=False` needs no secret key.

        `places` gives the file and line of each variable that came from a settings file, for error messages.

        Raises:
            SettingsError: A variable is unknown or has an unusable value, or a needed one is missing.
        """
        values = read_variables(environment, places)
        settings = cls(**values)  # type: ignore[arg-type]  # each value comes from its field's reader
        if settings.demo and "database_url" not in values:
            settings = replace(settings, database_url=settings.demo_database_url)
        if settings.site_url.startswith("https:") and "cookie_secure" not in values:
            settings = replace(settings, cookie_secure=True)
        return settings.checked(signs_cookies=signs_cookies)

    def checked(self, *, signs_cookies: bool = True) -> Settings:
        """Validate the settings and return them. In demo mode, a missing secret key is filled in.

        Raises:
            SettingsError: The settings do not fit together.
        """
        if self.demo and not self.demo_key and not _is_loopback(self.host):
            raise SettingsError(
                f"SAANPHAEN_HOST: expected a loopback address in demo mode, but found {self.host!r};"
                " `saanphaen demo --share` opens the demo to the network"
            )
        if self.smtp_url and not self.mail_from:
            raise SettingsError("SAANPHAEN_MAIL_FROM: expected the sender's address, since SAANPHAEN_SMTP_URL is set")
        if self.audit_mail_to and not self.smtp_url:
            raise SettingsError("SAANPHAEN_SMTP_URL: expected a mail server, since SAANPHAEN_AUDIT_MAIL_TO is set")
        self._check_smtp_oauth()
        if bool(self.line_token) != bool(self.line_secret):
            raise SettingsError("SAANPHAEN_LINE_TOKEN, SAANPHAEN_LINE_SECRET: expected both or none")
        if problem := describe_missing_setting(self.sign_in_providers, self.site_url, self.emergency_account):
            raise SettingsError(problem)
        encrypts_secrets = self.webhook_hosts or self.push_key is not None
        if encrypts_secrets and not (self.demo or self.factor_key or self.secret_key):
            raise SettingsError(
                "SAANPHAEN_SECRET_KEY: expected the web server's key here too, since webhook and web push secrets are"
                " encrypted with it"
            )
        if self.demo and not self.secret_key:
            return self.with_secret(_read_or_create_secret(self.data_dir / "demo-secret-key"))
        if signs_cookies and len(self.secret_key) < MIN_SECRET_LENGTH:
            raise SettingsError(
                f"SAANPHAEN_SECRET_KEY: expected at least {MIN_SECRET_LENGTH} characters; `saanphaen secret` makes one"
            )
        return self

    def _check_smtp_oauth(self) -> None:
        required = ("smtp_oauth_token_url", "smtp_oauth_client_id", "smtp_oauth_client_secret")
        if not any(getattr(self, name) for name in (*required, "smtp_oauth_refresh_token", "smtp_oauth_scope")):
            return
        if missing := [PREFIX + name.upper() for name in ("smtp_url", *required) if not getattr(self, name)]:
            raise SettingsError(f"{', '.join(missing)}: expected a value, since email is set up to use OAuth")
        if self.mail_server.password:
            raise SettingsError("SAANPHAEN_SMTP_URL: expected no password, since email is set up to use OAuth")

    @property
    def mail_server(self) -> SmtpServer:
        """The server in `smtp_url`, with the credentials that every sender of email uses."""
        from saanphaen.web.core.outbound.smtp import OAuthClient, read_address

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
        return replace(self, smtp_url=mailbox, mail_from="saanphaen@demo.example", site_url=self.printed_site_url)

    @property
    def local_host(self) -> str:
        """The address at which this machine reaches its own web server."""
        return {"0.0.0.0": "127.0.0.1", "::": "::1"}.get(self.host, self.host)  # noqa: S104 - nothing is bound here

    @property
    def demo_database_url(self) -> str:
        """The database that the demo uses unless another one is named."""
        return f"sqlite:///{self.data_dir / 'demo.db'}"

    @property
    def demo_dir(self) -> Path:
        """The folder with the demo's clock offset and mailbox."""
        return self.data_dir / "demo-state"

    @property
    def office_key_file(self) -> Path:
        """The path at which the office key is stored or would be created. Backups do not include it."""
        if self.demo:  # The demo must never use or replace the key of a real office.
            return self.data_dir / "demo-office-key.pem"
        return self.office_key or self.data_dir / "office-key.pem"

    @property
    def largest_file(self) -> int:
        """The maximum size of one file in bytes. Files that the virus scanner would skip are not accepted."""
        scanned = [self.virus_scanner_limit] if self.virus_scanner else []
        return min(self.file_limit, self.upload_limit, *scanned)

    @property
    def printed_site_url(self) -> str:
        """The site URL for the QR codes of printed forms. The demo uses its local URL by default."""
        return self.site_url or (f"http://127.0.0.1:{self.port}" if self.demo else "")

    @property
    def push_contact(self) -> str:
        """The contact for push services (RFC 8292, 2.1), or empty if there is none that all would accept."""
        sender = self.mail_from
        site = urlsplit(self.site_url)
        if re.fullmatch(r"[!-?A-~]+", sender.rpartition("@")[0]) and is_public_name(sender.rpartition("@")[2]):
            return f"mailto:{sender}"
        return f"https://{site.hostname}" if site.scheme == "https" and is_public_name(site.hostname or "") else ""

    @property
    def own_file(self) -> Path | None:
        """The settings file of an installation in its own folder, or None for the system-wide installation."""
        # `MACHINE` is the path of the system-wide settings file.
        return None if self.settings == MACHINE else self.settings

    def with_secret(self, secret_key: str) -> Settings:
        """Return these settings with a secret key."""
        values = {name: getattr(self, name) for name in type(self).__dataclass_fields__}
        return Settings(**{**values, "secret_key": secret_key})


def read_setting(name: str, text: str) -> object:
    """Return the value of one setting, by the name of its field.

    Raises:
        ValueError: The text is invalid. The message says what was expected.
    """
    return SETTING_PARSERS.get(name, str)(text)


def read_variables(environment: Mapping[str, str], places: Mapping[str, str] | None = None) -> dict[str, object]:
    """Return each setting that an environment names, by its field's name.

    Raises:
        SettingsError: A variable is unknown or has an unusable value.
    """
    problems: list[str] = []
    values: dict[str, object] = {}
    field_names = {f"{PREFIX}{name.upper()}": name for name in Settings.__dataclass_fields__}
    for variable, text in sorted(environment.items()):
        if not variable.startswith(PREFIX) or variable == FILE_VARIABLE:
            continue
        name = field_names.get(variable)
        place = f" ({places[variable]})" if places and variable in places else ""
        if name is None:
            problems.append(f"{variable}{place}: expected one of {', '.join(sorted(field_names))}")
            continue
        try:
            values[name] = SETTING_PARSERS.get(name, str)(text)
        except ValueError as error:
            problems.append(f"{variable}{place}: expected {error}, but found {_masked_value(name, text)}")
    if environment.get("DATABASE_URL"):
        values.setdefault("database_url", environment["DATABASE_URL"])
    if problems:
        raise SettingsError("; ".join(problems))
    return values


def _masked_value(name: str, text: str) -> str:
    return "***" if any(part in name for part in ("secret", "url", "_key", "token")) else repr(text)


def _is_loopback(host: str) -> bool:
    if host == "localhost":
        return True
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def _read_or_create_secret(path: Path) -> str:
    """Return the key in this file. It is written only once, so that all processes and restarts share it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    try:
        with path.open("x", encoding="ascii") as file:
            path.chmod(0o600)
            file.write(secrets.token_urlsafe(48))
    except FileExistsError:
        pass
    return path.read_text("ascii")
