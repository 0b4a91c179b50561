"""`saanphaen users invite` and `send-link`: email or print the links with which people set a password."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Final

import click

from web.cli.output import progress, say, table

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from sqlalchemy.orm import Session

    from engine import ProcessEngine, UnitOfWork
    from web.core.config.settings import Settings
    from web.organization.accounts.invites.invitations import Admission
    from web.organization.accounts.invites.invitees import Invitee

_AT_ONCE: Final = 100
_HEADS: Final = ("name", "position", "account", "address", "until")
_links = click.option(
    "--links",
    "form",
    type=click.Choice(["text", "csv"]),
    help="Print the links instead of sending them by email.",
)


@click.command("invite")
@click.argument("people", nargs=-1)
@click.option(
    "--area", help="Invite everyone with a position in this office, province (TH-52), cluster or region. TH means all."
)
@click.option(
    "--again",
    is_flag=True,
    help="Select people who have not used their invitation, instead of people without an account.",
)
@click.option("--shared", is_flag=True, help="Also send email to addresses that several people share.")
@_links
@click.option("--dry-run", is_flag=True, help="Show who would be invited, without inviting them.")
def invite(
    *, people: tuple[str, ...], area: str | None, again: bool, shared: bool, form: str | None, dry_run: bool
) -> None:
    """Create accounts and send invitations.

    Each person gets a link for setting a password. PEOPLE are ids, email addresses or full names from the staff
    register. If anyone cannot be invited, the command prints the reason and exits with status 1.
    """
    from web.cli.context import opened, read_settings

    if bool(people) == (area is not None):
        raise click.UsageError("Expected people or --area, one of them.")
    settings = read_settings(signs=form is None and not dry_run)
    if not dry_run:
        _ensure_way(settings, form)
    with opened() as engine:
        with engine.reading() as read:
            invitees = _find(read, people, area, again=again)
        reachable = [invitee for invitee in invitees if form is not None or invitee.gets_letter(shared=shared)]
        admitted = [] if dry_run else _invite(engine, reachable, settings, by_mail=form is None)
        _write(engine, admitted, settings, form)
    skipped = [invitee for invitee in invitees if invitee not in reachable]
    summary = f"{len(reachable)} of {len(invitees)} people"
    click.echo(f"{summary} {'would be' if dry_run else 'are'} invited.", err=form is not None)
    if skipped:
        table(
            "Left out:",
            ("person", "name", "reason"),
            [(invitee.person_id, invitee.name, _reason(invitee)) for invitee in skipped],
        )
        raise click.exceptions.Exit(1)


@click.command("send-link")
@click.argument("login")
@_links
def send_link(*, login: str, form: str | None) -> None:
    """Send a password reset link to LOGIN.

    The current password stays valid until the link is used.
    """
    from web.cli.context import opened, read_settings
    from web.organization.accounts.account_log import Deed, keep_acts
    from web.organization.accounts.identities import purpose_of_link
    from web.organization.accounts.invites.invitations import admit
    from web.organization.accounts.invites.link_emails import post
    from web.organization.accounts.owner_notifications import note_act
    from web.organization.accounts.sign_in_names import find_account
    from workflows.notifications.kinds import WayIn

    settings = read_settings(signs=form is None)
    _ensure_way(settings, form)
    with opened() as engine:
        with engine.unit_of_work() as uow:
            account = find_account(uow.session, login, now=uow.now)
            if account is None or not account.is_open(uow.now):
                raise click.ClickException(f"Expected an account that may sign in, but {login!r} is none.")
            purpose = purpose_of_link(account, settings)
            (admitted,) = admit(uow.session, [account], purpose, now=uow.now, settings=settings)
            if form is None:
                if not admitted.email:
                    raise click.ClickException(f"Expected an e-mail address, but {login!r} has none: see --links.")
                post(uow.session, [admitted], purpose, now=uow.now, settings=settings)
                keep_acts(uow, [account.person_id], Deed.LINK_SENT, by=uow.actor.id)
            else:
                note_act(uow, account, WayIn.SLIP, by=uow.actor.id, reason="")
        _write(engine, [admitted], settings, form)
    if form is None:
        say(f"A letter leaves to {admitted.email}.")


def _ensure_way(settings: Settings, link_format: str | None) -> None:
    """Check that links have a site URL, and that email is configured unless they are printed."""
    from web.core.outbound.host_resolution import opens_here_only
    from web.organization.accounts.invites.link_emails import has_mail

    if not settings.site_url:
        raise click.ClickException("Expected SAANPHAEN_SITE_URL, to which links lead, but it is not set.")
    if opens_here_only(settings.site_url):
        click.echo(
            f"Nobody else can open {settings.site_url}, where these links lead: set SAANPHAEN_SITE_URL.", err=True
        )
    if link_format is None and not has_mail(settings):
        raise click.ClickException(
            "Expected SAANPHAEN_SMTP_URL, by which letters leave, but it is not set. --links writes the links."
        )


def _find(read: UnitOfWork, people: Sequence[str], area: str | None, *, again: bool) -> Sequence[Invitee]:
    """Return the people who can be invited, either in an area or from the given names.

    Raises:
        ClickException: One of the named people can already sign in.
    """
    from web.organization.accounts.invites.invitees import find_invitees
    from workflows.organization.units import get_unit

    if area is not None:
        get_unit(read.session, area)
        return find_invitees(read.session, now=read.now, area=area, invited=again, limit=sys.maxsize)
    persons = {_person(read.session, identifier): identifier for identifier in people}
    invitees = [
        invitee
        for invited in (False, True)
        for invitee in find_invitees(read.session, now=read.now, persons=persons, invited=invited)
    ]
    if already_active := persons.keys() - {invitee.person_id for invitee in invitees}:
        names = ", ".join(persons[person] for person in sorted(already_active))
        raise click.ClickException(f"Expected people who cannot sign in yet, but {names} can: see users send-link.")
    return invitees


def _person(session: Session, identifier: str) -> str:
    """Return the ID of the only person with this ID, email address or name."""
    from sqlalchemy import or_, select

    from workflows.organization.models import Person

    condition = or_(
        Person.id == identifier, Person.email == identifier.strip().lower(), Person.name == identifier.strip()
    )
    person_ids = session.scalars(select(Person.id).where(condition).limit(2)).all()
    if len(person_ids) != 1:
        problem = "several are" if person_ids else "none is"
        raise click.ClickException(f"Expected one person of the register, but {problem} {identifier!r}.")
    return person_ids[0]


def _invite(engine: ProcessEngine, people: Sequence[Invitee], settings: Settings, *, by_mail: bool) -> list[Admission]:
    """Invite people in batches of one transaction each, so that an interrupted command can be run again."""
    from web.organization.accounts.account_log import Deed, keep_acts
    from web.organization.accounts.credentials.one_time_links import Purpose
    from web.organization.accounts.invites.invitations import invite as admit_all
    from web.organization.accounts.invites.link_emails import post

    admitted: list[Admission] = []
    with progress("Inviting") as report_progress:
        for start in range(0, len(people), _AT_ONCE):
            with engine.unit_of_work() as uow:
                batch = admit_all(uow.session, people[start : start + _AT_ONCE], now=uow.now, settings=settings)
                action = Deed.INVITED if by_mail else Deed.INVITED_BY_SLIP
                keep_acts(uow, [admission.person_id for admission in batch], action, by=uow.actor.id)
                if by_mail:
                    post(uow.session, batch, Purpose.INVITATION, now=uow.now, settings=settings)
            admitted += batch
            report_progress(len(admitted), len(people))
    return admitted


def _write(engine: ProcessEngine, admitted: Sequence[Admission], settings: Settings, form: str | None) -> None:
    """Print each person's link and account name. The links cannot be retrieved later."""
    if form is None or not admitted:
        return
    rows = list(_lines(engine, admitted, settings))
    if form == "csv":
        from workflows.core.spreadsheets import csv_lines

        sys.stdout.writelines(csv_lines([_HEADS, *rows]))
        return
    for name, position, account, url, until in rows:
        say(f"{name}\n  {position}\n  {url}\n  signs in as {account}; once, until {until}\n")


def _lines(engine: ProcessEngine, admitted: Sequence[Admission], settings: Settings) -> Iterable[tuple[str, ...]]:
    from web.organization.accounts.credentials.one_time_links import address_of
    from web.organization.accounts.invites.invitees import positions_of
    from workflows.core.calendar import day_of
    from workflows.organization.positions.titles import position_titles

    with engine.reading() as read:
        positions_by_person = positions_of(read.session, [admission.person_id for admission in admitted], read.now)
        titles = position_titles(
            read.session, {position for positions in positions_by_person.values() for position in positions}
        )
    for admission in admitted:
        position = ", ".join(titles[code] for code in positions_by_person.get(admission.person_id, ()))
        until = day_of(admission.ends_at).isoformat()
        yield admission.name, position, admission.lasting_login, address_of(admission.token, settings.site_url), until


def _reason(invitee: Invitee) -> str:
    from web.organization.accounts.invites.invitees import Hindrance

    if invitee.hindrance is Hindrance.NO_ADDRESS:
        return "no e-mail address: see --links"
    return f"shares {invitee.email} with others: see --shared"
