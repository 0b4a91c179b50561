"""One step after the other, each of which finds what is there already: the whole can be run again at any time."""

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

from web.administration.operations.restart_advice import NOBODY_IS_TOLD
from web.cli.administration.scope import apply_scope, describe_scope
from web.cli.doctor.report_email import addresses_of_administrators
from web.cli.init import folders
from web.cli.init.administrator import Newcomer, find_administrator, invite_administrator, logins_of, make_administrator
from web.cli.init.choices import Wishes, said_in, settings_text
from web.cli.init.database import begun, ensure_fits
from web.cli.init.errors import InstallationRefused
from web.cli.init.ignored_options import tell_ignored
from web.cli.init.interview import Interview
from web.cli.init.questions import ask_administrator, ask_database_password, ask_scope, ask_wishes
from web.cli.init.services import write_services
from web.core.config.databases import revision_at, shown
from web.core.config.settings import Settings
from web.core.config.settings_file import MACHINE, add_file, read_file
from web.core.config.system_user import acting_as, owner_of_first, unreadable_program
from web.core.outbound.host_resolution import opens_here_only
from web.core.text.formatting import long_date
from web.organization.accounts.account_log import operator_name
from web.organization.accounts.credentials.one_time_links import address_of
from web.plans.seals.office_seal import office_seal
from workflows.install import deploy_missing
from workflows.plans.seals.sealing import OfficeSeal
from workflows.processes.shipped.commands import customised_versions

_DATA: Final = Path("/var/lib/saanphaen")
_TRIES: Final = 3
_BACKUPS: Final = Path("/var/backups/saanphaen")


def begin(path: Path, interview: Interview, *, account: str | None, units: str | None) -> None:
    """Begin an installation whose settings stand in a file, or go on with one that was begun.

    Args:
        path: The settings file.
        interview: Who answers.
        account: Of the service; the usual one, unless given.
        units: The folder for the units of systemd; where they belong, unless given; empty for none.
    """
    is_new = not folders.is_there(path)
    said = said_in(os.environ)
    if is_new:
        folders.ensure_place(path)
        is_usual = path == MACHINE
        wishes = ask_wishes(interview, usual_data_dir=_DATA if is_usual else path.parent / "data")
        backups = said.get("BACKUP_DIR", str(_BACKUPS if is_usual else path.parent / "backups"))
        wishes = replace(wishes, backup_dir=Path(backups) if backups else None, said=said)
        service = _service(account, path, wishes.data_dir)
        wishes = _let_in(wishes, interview, service)
    else:
        tell_ignored(interview, read_file(path))
        settings = _settings_in(path)
        wishes = _wishes_of(settings)
        service = _service(account, path, wishes.data_dir)
        _take_over([path, settings.audit_key, settings.office_key], service)
    _take_over(wishes.folders, service)
    for folder in wishes.folders:
        folders.ensure_usable(folder, service)
    with acting_as(service):
        ensure_fits(wishes.database_url)
        known = _administrator_in(wishes.database_url)
    newcomer = ask_administrator(interview) if known is None else None
    is_asked = (is_new and known is None and interview.asks) or interview.given("serves") is not None
    serves = ask_scope(interview) if is_asked else None

    # From here on things are written; each step leaves it whole or not at all.
    for folder in wishes.folders:
        folders.make_folder(folder, service)
    if is_new:
        audit_key = path.with_name("anchors.pem")
        folders.write_settings(path, settings_text(wishes, audit_key=audit_key), service)
    _tell(_("Settings"), path, is_new=is_new)
    settings = _settings_in(path)
    if settings.audit_key is not None:
        is_new_key = folders.make_audit_key(settings.audit_key, service)
        _tell(_("Audit trail key"), settings.audit_key, is_new=is_new_key)
    start = write_services(path, settings, account=service.pw_name, units=units, tell=_tell)
    _begin_work(path, settings, service, newcomer, start=start, serves=serves)


def _begin_work(
    path: Path,
    settings: Settings,
    service: pwd.struct_passwd,
    newcomer: Newcomer | None,
    *,
    start: str,
    serves: str | None,
) -> None:
    """Bring the database up, and invite the administrator who has not been there yet."""
    with acting_as(service), _for_nobody_else():
        is_new = revision_at(settings.database_url) is None
        with begun(settings.database_url) as engine:
            _tell(_("Database"), shown(settings.database_url), is_new=is_new)
            click.echo(describe_scope(apply_scope(engine, serves)))
            _make_office_key(office_seal(engine, settings))
            deployed = deploy_missing(engine)
            if newcomer is not None:
                make_administrator(engine, newcomer)
            admitted = invite_administrator(engine, settings)
            name = find_administrator(engine)
            login = "" if admitted is None else logins_of(engine, admitted)
            with engine.reading() as read:
                is_told = not settings.smtp_url or bool(addresses_of_administrators(read.session, read.now))
                kept = customised_versions(read)
    for one in kept:
        click.echo(
            _("%(process)s: the office's version %(number)s stays in force", process=one.key, number=one.version)
        )
    if deployed:
        click.echo(_("Built-in processes: %(count)s deployed", count=deployed))
    if start:
        click.echo(_("The services are started by: %(command)s", command=start))
    site = settings.site_url or f"http://{settings.host}:{settings.port}"
    if opens_here_only(site):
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
    if not is_told:
        click.echo(NOBODY_IS_TOLD)
    if admitted is None and not is_told:
        click.echo(_("Administrator: %(name)s, who has signed in before.", name=name))
        return
    if admitted is None:
        click.echo(_("Administrator: %(name)s, who has signed in before. There is nothing left to do.", name=name))
        return
    click.echo(_("Administrator: %(name)s, who signs in as %(login)s", name=name, login=login))
    until = long_date(admitted.ends_at)
    click.echo(
        _("Use this link to set the password. It is valid once, until %(day)s, and replaces earlier links:", day=until)
    )
    click.echo(address_of(admitted.token, site))


def _make_office_key(seal: OfficeSeal) -> None:
    is_new = not seal.key_file.exists()
    if is_new:
        seal.create(operator=operator_name())
    _tell(_("Office key"), seal.key_file, is_new=is_new)


def _service(name: str | None, path: Path, data_dir: Path) -> pwd.struct_passwd:
    """Return the account that the services work as, which must be able to read the program."""
    if os.geteuid() != 0:
        service = pwd.getpwuid(os.geteuid())
        if name not in {None, service.pw_name}:
            raise InstallationRefused(f"Expected root: only root can begin an installation for {name}.")
    else:
        known = None if name else owner_of_first([path, data_dir])
        service = known or folders.service_account(name or folders.usual_account(path), home=data_dir)
    with acting_as(service):
        hidden = unreadable_program()
    if hidden is not None:
        raise InstallationRefused(
            f"Expected a program that {service.pw_name} may read, but it may not read {hidden}: install it elsewhere,"
            " such as in /opt/saanphaen."
        )
    return service


def _let_in(wishes: Wishes, interview: Interview, service: pwd.struct_passwd) -> Wishes:
    """Ask for the password of the database where the server wants one."""
    for left in reversed(range(_TRIES)):
        try:
            with acting_as(service):
                revision_at(wishes.database_url)
        except OperationalError as error:
            if "password" not in str(error.orig) or not left:
                raise
            if not interview.asks and "no password supplied" not in str(error.orig):
                raise InstallationRefused(
                    f"Expected the server to accept the name and password for {shown(wishes.database_url)}, but it has"
                    " rejected them: correct them in SAANPHAEN_DATABASE_URL, or leave --yes out to be asked."
                ) from error
            if not interview.asks:
                raise InstallationRefused(
                    f"Expected the password of {shown(wishes.database_url)}: leave --yes out to be asked for it, or put"
                    " the address with its password into SAANPHAEN_DATABASE_URL for this command."
                ) from error
            wishes = wishes.with_database(ask_database_password(interview, wishes.database_url))
        else:
            break
    return wishes


def _administrator_in(url: str) -> str | None:
    if revision_at(url) is None:
        return None
    with begun(url) as engine:
        return find_administrator(engine)


def _settings_in(path: Path) -> Settings:
    file = read_file(path)
    where = {name: file.place_of(name) for name in file.settings if name not in os.environ}
    return Settings.from_env(add_file(os.environ, file), places=where)


def _wishes_of(settings: Settings) -> Wishes:
    return Wishes(
        database_url=settings.database_url,
        data_dir=settings.data_dir,
        site_url=settings.site_url,
        backup_dir=settings.backup_dir,
    )


def _take_over(found: Sequence[Path | None], service: pwd.struct_passwd) -> None:
    """Give the service what root has brought back from another machine, or made for it."""
    for path in found:
        if path is not None and folders.take_over(path, service):
            click.echo(_("Owner changed to %(account)s: %(file)s", account=service.pw_name, file=path))


def _tell(what: str, where: object, *, is_new: bool) -> None:
    how = _("created") if is_new else _("already exists, unchanged")
    click.echo(f"{what}: {where} ({how})")


@contextmanager
def _for_nobody_else() -> Iterator[None]:
    before = os.umask(0o077)
    try:
        yield
    finally:
        os.umask(before)
