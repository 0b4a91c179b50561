"""Loads the installation's settings and opens its engine for commands."""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.core.config.databases import describe_database, ensure_installed
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import (
    SettingsFile,
    SettingsFileError,
    load_settings_file,
    with_file_settings,
)
from saanphaen.web.core.config.system_user import (
    acting_as,
    can_access,
    effective_user_name,
    owner_of_first,
    switch_to_account,
    unreadable_program,
)
from saanphaen.web.core.outbound.proxies import PROXY_VARIABLES

if TYPE_CHECKING:
    from saanphaen.engine import Clock, Duty, ProcessEngine, UnitOfWork

_REPORTED_DATABASE_KEY: Final = "saanphaen.database"
_LOCKED_PAUSE: Final = 1.0  # seconds between two attempts to start on a locked database
_LIBRARY_VARIABLES: Final = PROXY_VARIABLES | {"REQUESTS_CA_BUNDLE", "SSL_CERT_FILE"}
"""The environment variables that libraries read directly, apart from the PostgreSQL client's `PG*` variables."""


def read_settings(*, needs_secret_key: bool = False) -> Settings:
    """Read the installation's settings. Environment variables override the settings file.

    Set `needs_secret_key` in commands that use the secret key.

    Raises:
        SettingsFileError: The file cannot be read or has an invalid line.
        SettingsError: Some settings are invalid.
    """
    file = settings_file()
    settings = (
        read_environment(needs_secret_key=needs_secret_key)
        if file is None
        else _read_with_file(file, needs_secret_key=needs_secret_key)
    )
    return settings.with_demo_mailbox() if settings.demo else settings


def _read_with_file(file: SettingsFile, *, needs_secret_key: bool) -> Settings:
    for name, setting in file.settings.items():
        if name.startswith("PG") or name in _LIBRARY_VARIABLES:
            os.environ.setdefault(name, setting.value)
    # Error messages use these to say where in the file a setting is.
    places = {name: file.place_of(name) for name in file.settings if name not in os.environ}
    return replace(
        Settings.from_env(with_file_settings(os.environ, file), signs_cookies=needs_secret_key, places=places),
        settings=file.path,
    )


def read_environment(*, needs_secret_key: bool = False) -> Settings:
    """Read settings from the environment only, for commands that must ignore this machine's installation.

    Raises:
        SettingsError: Some settings are invalid.
    """
    return Settings.from_env(os.environ, signs_cookies=needs_secret_key)


def switch_to_service_account(settings: Settings) -> str | None:
    """Switch from root to the service account, so that the services can use the files that are written.

    Returns the account's name, or None if the process did not switch.

    Raises:
        SettingsFileError: The service may not read the settings file, or the program.
    """
    file = settings_file()
    path = None if file is None else file.path
    service = owner_of_first([settings.data_dir, path])
    with acting_as(service):  # a temporary switch, so that root can still load the code that reports errors
        name = effective_user_name()
        unreadable_path = unreadable_program()
        is_readable = path is None or can_access(path, os.R_OK)
    if unreadable_path is not None:
        raise SettingsFileError(
            f"Expected a program that the account of the service may read, but {name} may not read {unreadable_path}:"
            " install it elsewhere, such as in /opt/saanphaen."
        )
    if not is_readable:
        raise SettingsFileError(
            f"Expected settings that the account of the service may read, but {name} may not read {path}:"
            f" chown {name}: {path}"
        )
    return name if switch_to_account(service) else None


def prepare_service(settings: Settings, *, is_worker: bool = False) -> None:
    """Prepare `serve` or `worker` by switching to the service account and configuring logging.

    Errors before logging starts are reported as for any other command. If the database is locked, the service waits.

    Raises:
        SettingsFileError: The service may not read the settings file, or the program.
        DatabaseUnavailable: There is no installation, or the service may not use the database file.
        SettingsError: A worker does not have the web server's secret key.
    """
    from saanphaen.engine import DatabaseUnavailable
    from saanphaen.web.core.config.running_processes import register_running_process, unregister_running_process
    from saanphaen.web.core.runtime.logs import configure_logging, log

    account = switch_to_service_account(settings)
    while True:
        try:
            _prepare_database(settings, is_worker=is_worker)
            break
        except DatabaseUnavailable as error:
            if error.facts.get("reason") != "busy":
                raise
            click.echo("Waiting for the database, which another writer holds.", err=True)
            time.sleep(_LOCKED_PAUSE)
    register_running_process(settings)
    click.get_current_context().call_on_close(unregister_running_process)
    configure_logging(settings)
    if account is not None:
        log.info("account_changed", account=account)


def _prepare_database(settings: Settings, *, is_worker: bool) -> None:
    """Check the database, and bring it in line with the settings. Repeating this does no harm."""
    from saanphaen.web.administration.restores.unfinished import ensure_restore_finished
    from saanphaen.web.cli.keys.replacement import ensure_key_is_in_use, move_to_current_keys

    ensure_installed(settings.database_url)
    ensure_restore_finished(settings.database_url)
    adopt_data_folder(settings)
    if not settings.demo:  # A demo that was pointed at a real database must not record its own key there.
        if is_worker:
            ensure_key_is_in_use(settings)
        move_to_current_keys(settings)
    if settings.sign_in_providers:
        from saanphaen.web.cli.sign_in_upgrade import upgrade_sign_in

        upgrade_sign_in(settings)


def adopt_data_folder(settings: Settings) -> None:
    """Record the installation's identity in its data folder, before the first upload arrives there."""
    from saanphaen.web.administration.backups.data_folder import DataFolder, identity_at

    with suppress(OSError):  # `doctor` reports a folder that cannot be written.
        DataFolder(settings.data_dir).adopt(identity_at(settings.database_url))


def settings_file() -> SettingsFile | None:
    """Read the installation's settings file, or return None if there is none.

    Raises:
        SettingsFileError: The file cannot be read or has an invalid line.
    """
    return load_settings_file(os.environ, named_file())


def named_file() -> Path | None:
    """Return the settings file that `saanphaen --settings FILE` names."""
    context = click.get_current_context(silent=True)
    path: Path | None = None if context is None else context.find_root().params.get("settings")
    return None if path is None else path.absolute()


@contextmanager
def open_installation(
    *, scheduled_jobs: Sequence[Duty] = (), on_open: Callable[[str], None] | None = None
) -> Iterator[ProcessEngine]:
    """Open the installation's engine, optionally with scheduled jobs. This never creates a database.

    The database URL is passed to the callback if there is one, and is otherwise printed to standard error.

    Raises:
        DatabaseUnavailable: The database is missing, does not respond or has another schema version.
    """
    from saanphaen.web.administration.restores.unfinished import ensure_restore_finished
    from saanphaen.web.organization.accounts.account_log import access_by_others_query
    from saanphaen.web.organization.accounts.models import can_sign_in_query, closed_accounts_query
    from saanphaen.workflows.install import open_engine
    from saanphaen.workflows.organization.safeguards.closed_accounts import register_closed_accounts_query
    from saanphaen.workflows.organization.safeguards.last_administrator import protect_last_administrator
    from saanphaen.workflows.plans.signing.account_access import register_access_event_query

    settings = read_settings()
    url = settings.database_url
    ensure_installed(url)
    (on_open or report_database)(url)
    ensure_restore_finished(url)
    engine = open_engine(url, clock=clock_of(settings), duties=scheduled_jobs)
    try:
        protect_last_administrator(engine, can_sign_in_query(demo=settings.demo))
        register_closed_accounts_query(engine, closed_accounts_query())
        register_access_event_query(engine, access_by_others_query())
        yield engine
    finally:
        engine.close()


@contextmanager
def read_installation() -> Iterator[UnitOfWork]:
    """Open a read-only transaction for a command that only queries tables.

    This is faster than `open_installation`, because it loads none of the areas' handlers, permissions and hooks.

    Raises:
        DatabaseUnavailable: The database is missing, does not respond or has another schema version.
    """
    from saanphaen.engine import ProcessEngine
    from saanphaen.web.conversions.pending import require_converted

    settings = read_settings()
    url = settings.database_url
    ensure_installed(url)
    report_database(url)
    with ProcessEngine.open(url, clock=clock_of(settings), engine_only=False) as engine:
        require_converted(engine)
        with engine.reading() as read:
            yield read


def clock_of(settings: Settings) -> Clock | None:
    """Return the demo clock in demo mode, and otherwise None, which selects the system clock.

    Raises:
        DemoRefused: Demo mode is set, but the demo did not create the database.
    """
    if not settings.demo:
        return None
    from saanphaen.engine import ProcessEngine
    from saanphaen.web.core.demo_clock import DemoClock
    from saanphaen.workflows.simulation.demo.marker import DemoRefused, is_demo

    with ProcessEngine.open(settings.database_url, engine_only=False) as engine:
        if not is_demo(engine):
            raise DemoRefused
    return DemoClock(settings.demo_dir)


def report_database(url: str) -> None:
    """Print once which database the command uses, to standard error so that it does not mix with results."""
    context = click.get_current_context(silent=True)
    meta = {} if context is None else context.meta
    if meta.setdefault(_REPORTED_DATABASE_KEY, None) != url:
        meta[_REPORTED_DATABASE_KEY] = url
        click.echo(f"Database: {describe_database(url)}", err=True)
