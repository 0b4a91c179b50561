"""Runs the steps of `saanphaen init`. Each keeps what already exists, so the command can be repeated."""

from __future__ import annotations

import os
import pwd
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Final

import click
from flask_babel import gettext as _
from sqlalchemy.exc import OperationalError

from saanphaen.web.administration.backups.data_folder import DatabaseIdentity, DataFolder, identity_at
from saanphaen.web.administration.operations.restart_advice import NO_ADMINISTRATOR_EMAIL
from saanphaen.web.cli.administration.scope import apply_scope, describe_scope, describe_separate_server
from saanphaen.web.cli.doctor.data_folder import describe_mismatch
from saanphaen.web.cli.doctor.report_email import addresses_of_administrators
from saanphaen.web.cli.init import folders
from saanphaen.web.cli.init.administrator import (
    FirstAdministrator,
    describe_logins,
    find_administrator,
    invite_administrator,
    make_administrator,
)
from saanphaen.web.cli.init.choices import InstallationChoices, settings_from_environment, settings_text
from saanphaen.web.cli.init.database import check_database_usable, open_or_initialise
from saanphaen.web.cli.init.errors import InstallationRefused
from saanphaen.web.cli.init.ignored_options import report_ignored_options
from saanphaen.web.cli.init.interview import Interview
from saanphaen.web.cli.init.questions import (
    ask_administrator,
    ask_database_password,
    ask_installation_choices,
    ask_scope,
)
from saanphaen.web.cli.init.services import write_services
from saanphaen.web.core.config.databases import describe_database, read_schema_revision, sqlite_file
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import MACHINE, read_file, with_file_settings
from saanphaen.web.core.config.system_user import acting_as, owner_of_first, unreadable_program
from saanphaen.web.core.outbound.host_resolution import is_local_only_url
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.organization.accounts.account_log import operator_name
from saanphaen.web.organization.accounts.credentials.one_time_links import one_time_link_url
from saanphaen.web.plans.seals.office_seal import office_seal
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.install import deploy_missing
from saanphaen.workflows.plans.seals.sealing import OfficeSeal
from saanphaen.workflows.processes.shipped.commands import customised_versions

_DEFAULT_DATA_DIR: Final = Path("/var/lib/saanphaen")
_PASSWORD_ATTEMPTS: Final = 3
_DEFAULT_BACKUP_DIR: Final = Path("/var/backups/saanphaen")


def set_up_installation(path: Path, interview: Interview, *, account: str | None, units: str | None) -> None:
    """Set up a new installation, or complete one that was set up partly.

    Args:
        path: The settings file.
        interview: The source of the operator's answers.
        account: The service account, or None for the default.
        units: The folder for systemd units. None selects the system's folder, and an empty string writes no units.
    """
    is_new = not folders.may_exist(path)
    from_environment = settings_from_environment(os.environ)
    if is_new:
        folders.ensure_creatable(path)
        # `MACHINE` is the path of the default installation's settings file.
        is_default = path == MACHINE
        choices = ask_installation_choices(
            interview, default_data_dir=_DEFAULT_DATA_DIR if is_default else path.parent / "data"
        )
        backups = from_environment.get(
            "BACKUP_DIR", str(_DEFAULT_BACKUP_DIR if is_default else path.parent / "backups")
        )
        choices = replace(choices, backup_dir=Path(backups) if backups else None, from_environment=from_environment)
        service = _choose_service_account(account, path, choices.data_dir)
        choices = _add_database_password(choices, interview, service)
    else:
        report_ignored_options(interview, read_file(path))
        settings = _settings_in(path)
        choices = _choices_from_settings(settings)
        service = _choose_service_account(account, path, choices.data_dir)
        _take_over([path, settings.audit_key, settings.office_key], service)
    _take_over(choices.folders, service)
    for folder in choices.folders:
        folders.ensure_usable(folder, service)
    with acting_as(service):
        check_database_usable(choices.database_url)
        existing_administrator = _administrator_in(choices.database_url)
    new_administrator = ask_administrator(interview) if existing_administrator is None else None
    has_scope_flag = interview.flag_value("serves") is not None
    asks_scope = (is_new and existing_administrator is None and interview.may_prompt) or has_scope_flag
    served_unit = ask_scope(interview) if asks_scope else None

    # Writing starts here. Each step is atomic.
    for folder in choices.folders:
        folders.make_folder(folder, service)
    if is_new:
        audit_key = path.with_name("anchors.pem")
        folders.write_settings(path, settings_text(choices, audit_key=audit_key), service)
    _report_file(_("Settings"), path, is_new=is_new)
    settings = _settings_in(path)
    if settings.audit_key is not None:
        is_new_key = folders.make_audit_key(settings.audit_key, service)
        _report_file(_("Audit trail key"), settings.audit_key, is_new=is_new_key)
    start_command = write_services(path, settings, account=service.pw_name, units=units, report_file=_report_file)
    _initialise_and_invite(
        path, settings, service, new_administrator, start_command=start_command, served_unit=served_unit
    )


def _initialise_and_invite(
    path: Path,
    settings: Settings,
    service: pwd.struct_passwd,
    new_administrator: FirstAdministrator | None,
    *,
    start_command: str,
    served_unit: str | None,
) -> None:
    """Initialise the database, invite the administrator if they have never signed in, and print the next steps."""
    with acting_as(service), _private_umask():
        is_new = read_schema_revision(settings.database_url) is None
        _ensure_own_data_folder(settings, is_new_database=is_new)
        with open_or_initialise(settings.database_url) as engine:
            DataFolder(settings.data_dir).adopt(identity_at(settings.database_url))
            _report_file(_("Database"), describe_database(settings.database_url), is_new=is_new)
            _report_scope(apply_scope(engine, served_unit), settings)
            _make_office_key(office_seal(engine, settings))
            deployed = deploy_missing(engine)
            if new_administrator is not None:
                make_administrator(engine, new_administrator)
            invitation = invite_administrator(engine, settings)
            name = find_administrator(engine)
            login = "" if invitation is None else describe_logins(engine, invitation)
            with engine.reading() as read:
                has_report_recipient = not settings.smtp_url or bool(
                    addresses_of_administrators(read.session, read.now)
                )
                customised = customised_versions(read)
    for definition in customised:
        click.echo(
            _(
                "%(process)s: the office's version %(number)s stays in force",
                process=definition.key,
                number=definition.version,
            )
        )
    if deployed:
        click.echo(_("Built-in processes: %(count)s deployed", count=deployed))
    if start_command:
        click.echo(_("The services are started by: %(command)s", command=start_command))
    site = settings.site_url or f"http://{settings.host}:{settings.port}"
    if is_local_only_url(site):
        click.echo(
            _(
                "Colleagues cannot open %(address)s because it works only on this machine. Before you invite anyone, "
                "set SAANPHAEN_SITE_URL to the public URL in %(file)s.",
                address=site,
                file=path,
            )
        )
    if not settings.help_contact:
        click.echo(
            _(
                "People who cannot sign in see only the names of administrators: put a telephone number or an address"
                " into SAANPHAEN_HELP_CONTACT in %(file)s.",
                file=path,
            )
        )
    if not has_report_recipient:
        click.echo(NO_ADMINISTRATOR_EMAIL)
    if invitation is None and not has_report_recipient:
        click.echo(_("Administrator: %(name)s, who has signed in before.", name=name))
        return
    if invitation is None:
        click.echo(_("Administrator: %(name)s, who has signed in before. There is nothing left to do.", name=name))
        return
    click.echo(_("Administrator: %(name)s, who signs in as %(login)s", name=name, login=login))
    until = long_date(invitation.ends_at)
    click.echo(
        _("Use this link to set the password. It is valid once, until %(day)s, and replaces earlier links:", day=until)
    )
    click.echo(one_time_link_url(invitation.token, site))


def _ensure_own_data_folder(settings: Settings, *, is_new_database: bool) -> None:
    """Refuse another installation's data folder. The settings exist by now, because a restore needs them."""
    identity = DatabaseIdentity("") if is_new_database else identity_at(settings.database_url)
    if not DataFolder(settings.data_dir).belongs_to(identity):
        raise InstallationRefused(str(describe_mismatch(identity, settings)))


def _report_scope(unit: str, settings: Settings) -> None:
    click.echo(describe_scope(unit))
    if unit != NATION:
        click.echo(describe_separate_server())
    if unit == NATION and sqlite_file(settings.database_url) is not None:
        click.echo(
            _(
                "PostgreSQL is recommended for the whole country, but this installation uses SQLite. "
                "docs/administration/deployment.md says how to move it, now or later."
            )
        )


def _make_office_key(seal: OfficeSeal) -> None:
    """Create the key with which the installation digitally signs PDFs, unless it exists."""
    is_new = not seal.key_file.exists()
    if is_new:
        seal.create(operator=operator_name())
    _report_file(_("Office key"), seal.key_file, is_new=is_new)


def _choose_service_account(name: str | None, path: Path, data_dir: Path) -> pwd.struct_passwd:
    """Return the account that runs the services, after checking that it can read the program's files."""
    if os.geteuid() != 0:
        service = pwd.getpwuid(os.geteuid())
        if name not in {None, service.pw_name}:
            raise InstallationRefused(f"Expected root: only root can begin an installation for {name}.")
    else:
        owner = None if name else owner_of_first([path, data_dir])
        service = owner or folders.service_account(name or folders.default_account(path), home=data_dir)
    with acting_as(service):
        unreadable = unreadable_program()
    if unreadable is not None:
        raise InstallationRefused(
            f"Expected a program that {service.pw_name} may read, but it may not read {unreadable}: install it"
            " elsewhere, such as in /opt/saanphaen."
        )
    return service


def _add_database_password(
    choices: InstallationChoices, interview: Interview, service: pwd.struct_passwd
) -> InstallationChoices:
    """Prompt for the database password if the server requires one, and return the updated choices."""
    for attempts_left in reversed(range(_PASSWORD_ATTEMPTS)):
        try:
            with acting_as(service):
                read_schema_revision(choices.database_url)
        except OperationalError as error:
            if "password" not in str(error.orig) or not attempts_left:
                raise
            if not interview.may_prompt and "no password supplied" not in str(error.orig):
                raise InstallationRefused(
                    "Expected the server to accept the name and password for"
                    f" {describe_database(choices.database_url)}, but it has"
                    " rejected them: correct them in SAANPHAEN_DATABASE_URL, or leave --yes out to be asked."
                ) from error
            if not interview.may_prompt:
                raise InstallationRefused(
                    f"Expected the password of {describe_database(choices.database_url)}:"
                    " leave --yes out to be asked for it, or"
                    " put the address with its password into SAANPHAEN_DATABASE_URL for this command."
                ) from error
            choices = choices.with_database(ask_database_password(interview, choices.database_url))
        else:
            break
    return choices


def _administrator_in(url: str) -> str | None:
    if read_schema_revision(url) is None:
        return None
    with open_or_initialise(url) as engine:
        return find_administrator(engine)


def _settings_in(path: Path) -> Settings:
    file = read_file(path)
    locations = {name: file.place_of(name) for name in file.settings if name not in os.environ}
    return Settings.from_env(with_file_settings(os.environ, file), places=locations)


def _choices_from_settings(settings: Settings) -> InstallationChoices:
    return InstallationChoices(
        database_url=settings.database_url,
        data_dir=settings.data_dir,
        site_url=settings.site_url,
        backup_dir=settings.backup_dir,
    )


def _take_over(paths: Sequence[Path | None], service: pwd.struct_passwd) -> None:
    """Make the service the owner of the paths that root restored from another machine or created for it."""
    for path in paths:
        if path is not None and folders.transfer_ownership(path, service):
            click.echo(_("Owner changed to %(account)s: %(file)s", account=service.pw_name, file=path))


def _report_file(label: str, location: object, *, is_new: bool) -> None:
    status = _("created") if is_new else _("already exists, unchanged")
    click.echo(f"{label}: {location} ({status})")


@contextmanager
def _private_umask() -> Iterator[None]:
    previous_umask = os.umask(0o077)
    try:
        yield
    finally:
        os.umask(previous_umask)
