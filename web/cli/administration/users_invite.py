"""`saanphaen users invite` and `send-link`: email or print the links with which people set a password.

An `IssuedLink` is one person's newly issued link. A slip is a link that is printed instead of emailed. The parameter
`form` is the format in which links are printed, or None to email them.
"""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Final

import click

from saanphaen.web.cli.output import print_line, print_table, progress

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from sqlalchemy.orm import Session

    from saanphaen.engine import ProcessEngine, UnitOfWork
    from saanphaen.web.core.config.settings import Settings
    from saanphaen.web.organization.accounts.invites.invitations import IssuedLink
    from saanphaen.web.organization.accounts.invites.invitees import Invitee

_BATCH_SIZE: Final = 100
_CSV_HEADINGS: Final = ("name", "position", "account", "address", "until")
_links_option = click.option(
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
@_links_option
@click.option("--dry-run", is_flag=True, help="Show who would be invited, without inviting them.")
def invite(
    *, people: tuple[str, ...], area: str | None, again: bool, shared: bool, form: str | None, dry_run: bool
) -> None:
    """Create accounts and send invitations.

    Each person gets a link for setting a password. PEOPLE are ids, email addresses or full names from the staff
    register. If anyone cannot be invited, the command prints the reason and exits with status 1.
    """
    from saanphaen.web.cli.context import open_installation, read_settings

    if bool(people) == (area is not None):
        raise click.UsageError("Expected either people or --area.")
    settings = read_settings(needs_secret_key=form is None and not dry_run)
    if not dry_run:
        _check_delivery_settings(settings, form)
    with open_installation() as engine:
        with engine.reading() as read:
            invitees = _select_invitees(read, people, area, again=again)
        reachable = [
            invitee for invitee in invitees if form is not None or invitee.can_be_emailed(allow_shared_address=shared)
        ]
        admitted = [] if dry_run else _invite(engine, reachable, settings, by_mail=form is None)
        _print_links(engine, admitted, settings, form)
    skipped = [invitee for invitee in invitees if invitee not in reachable]
    summary = f"{len(reachable)} of {len(invitees)} people"
    click.echo(f"{summary} {'would be' if dry_run else 'are'} invited.", err=form is not None)
    if skipped:
        print_table(
            "Left out:",
            ("person", "name", "reason"),
            [(invitee.person_id, invitee.name, _skip_reason(invitee)) for invitee in skipped],
        )
        raise click.exceptions.Exit(1)


@click.command("send-link")
@click.argument("login")
@_links_option
def send_link(*, login: str, form: str | None) -> None:
    """Send a password reset link to LOGIN.

    The current password stays valid until the link is used.
    """
    from saanphaen.web.cli.context import open_installation, read_settings
    from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
    from saanphaen.web.organization.accounts.identities import purpose_of_link
    from saanphaen.web.organization.accounts.invites.invitations import issue_links
    from saanphaen.web.organization.accounts.invites.link_emails import queue_link_emails
    from saanphaen.web.organization.accounts.owner_notifications import report_account_action
    from saanphaen.web.organization.accounts.sign_in_names import find_account
    from saanphaen.workflows.notifications.kinds import AccountChangeKind

    settings = read_settings(needs_secret_key=form is None)
    _check_delivery_settings(settings, form)
    with open_installation() as engine:
        with engine.unit_of_work() as uow:
            account = find_account(uow.session, login, now=uow.now)
            if account is None or not account.is_open(uow.now):
                raise click.ClickException(f"Expected an account that may sign in, but {login!r} is not one.")
            purpose = purpose_of_link(account, settings)
            (admitted,) = issue_links(uow.session, [account], purpose, now=uow.now, settings=settings)
            if form is None:
                if not admitted.email:
                    raise click.ClickException(f"Expected an e-mail address, but {login!r} has none: see --links.")
                queue_link_emails(uow.session, [admitted], purpose, now=uow.now, settings=settings)
                log_account_action(uow, [account.person_id], AccountActionKind.LINK_SENT, by=uow.actor.id)
            else:
                report_account_action(uow, account, AccountChangeKind.SLIP, by=uow.actor.id, reason="")
        _print_links(engine, [admitted], settings, form)
    if form is None:
        print_line(f"A letter leaves to {admitted.email}.")


def _check_delivery_settings(settings: Settings, link_format: str | None) -> None:
    """Check that links have a site URL, and that email is configured unless they are printed."""
    from saanphaen.web.core.outbound.host_resolution import is_local_only_url
    from saanphaen.web.organization.accounts.invites.link_emails import has_mail

    if not settings.site_url:
        raise click.ClickException("Expected SAANPHAEN_SITE_URL, the base URL of links, but it is not set.")
    if is_local_only_url(settings.site_url):
        click.echo(
            f"Nobody else can open {settings.site_url}, where these links lead: set SAANPHAEN_SITE_URL.", err=True
        )
    if link_format is None and not has_mail(settings):
        raise click.ClickException(
            "Expected SAANPHAEN_SMTP_URL, the server that sends email, but it is not set. --links writes the links."
        )


def _select_invitees(read: UnitOfWork, people: Sequence[str], area: str | None, *, again: bool) -> Sequence[Invitee]:
    """Return the people who can be invited, either in an area or from the given names.

    Raises:
        ClickException: One of the named people can already sign in.
    """
    from saanphaen.web.organization.accounts.invites.invitees import find_invitees
    from saanphaen.workflows.organization.units import get_unit

    if area is not None:
        get_unit(read.session, area)
        return find_invitees(read.session, now=read.now, area=area, invited=again, limit=sys.maxsize)
    persons = {_find_person_id(read.session, identifier): identifier for identifier in people}
    invitees = [
        invitee
        for invited in (False, True)
        for invitee in find_invitees(read.session, now=read.now, persons=persons, invited=invited)
    ]
    if already_active := persons.keys() - {invitee.person_id for invitee in invitees}:
        names = ", ".join(persons[person] for person in sorted(already_active))
        raise click.ClickException(f"Expected people who cannot sign in yet, but {names} can: see users send-link.")
    return invitees


def _find_person_id(session: Session, identifier: str) -> str:
    """Return the ID of the only person with this ID, email address or name."""
    from sqlalchemy import or_, select

    from saanphaen.workflows.organization.models import Person

    condition = or_(
        Person.id == identifier, Person.email == identifier.strip().lower(), Person.name == identifier.strip()
    )
    person_ids = session.scalars(select(Person.id).where(condition).limit(2)).all()
    if len(person_ids) != 1:
        problem = "several are" if person_ids else "none is"
        raise click.ClickException(f"Expected one person of the register, but {problem} {identifier!r}.")
    return person_ids[0]


def _invite(engine: ProcessEngine, people: Sequence[Invitee], settings: Settings, *, by_mail: bool) -> list[IssuedLink]:
    """Invite people in batches of one transaction each, so that an interrupted command can be run again."""
    from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
    from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose
    from saanphaen.web.organization.accounts.invites.invitations import invite as invite_people
    from saanphaen.web.organization.accounts.invites.link_emails import queue_link_emails

    admitted: list[IssuedLink] = []
    with progress("Inviting") as report_progress:
        for start in range(0, len(people), _BATCH_SIZE):
            with engine.unit_of_work() as uow:
                batch = invite_people(uow.session, people[start : start + _BATCH_SIZE], now=uow.now, settings=settings)
                action = AccountActionKind.INVITED if by_mail else AccountActionKind.INVITED_BY_SLIP
                log_account_action(uow, [admission.person_id for admission in batch], action, by=uow.actor.id)
                if by_mail:
                    queue_link_emails(uow.session, batch, Purpose.INVITATION, now=uow.now, settings=settings)
            admitted += batch
            report_progress(len(admitted), len(people))
    return admitted


def _print_links(
    engine: ProcessEngine, admitted: Sequence[IssuedLink], settings: Settings, link_format: str | None
) -> None:
    """Print each person's link and account name. The links cannot be retrieved later."""
    if link_format is None or not admitted:
        return
    rows = list(_link_rows(engine, admitted, settings))
    if link_format == "csv":
        from saanphaen.workflows.core.spreadsheets import csv_lines

        sys.stdout.writelines(csv_lines([_CSV_HEADINGS, *rows]))
        return
    for name, position, account, url, until in rows:
        print_line(f"{name}\n  {position}\n  {url}\n  signs in as {account}; once, until {until}\n")


def _link_rows(engine: ProcessEngine, admitted: Sequence[IssuedLink], settings: Settings) -> Iterable[tuple[str, ...]]:
    from saanphaen.web.organization.accounts.credentials.one_time_links import one_time_link_url
    from saanphaen.web.organization.accounts.invites.invitees import positions_of
    from saanphaen.workflows.core.calendar import day_of
    from saanphaen.workflows.organization.positions.titles import position_titles

    with engine.reading() as read:
        positions_by_person = positions_of(read.session, [admission.person_id for admission in admitted], read.now)
        titles = position_titles(
            read.session, {position for positions in positions_by_person.values() for position in positions}
        )
    for admission in admitted:
        position = ", ".join(titles[code] for code in positions_by_person.get(admission.person_id, ()))
        until = day_of(admission.ends_at).isoformat()
        yield (
            admission.name,
            position,
            admission.lasting_login,
            one_time_link_url(admission.token, settings.site_url),
            until,
        )


def _skip_reason(invitee: Invitee) -> str:
    from saanphaen.web.organization.accounts.invites.invitees import Hindrance

    if invitee.hindrance is Hindrance.NO_ADDRESS:
        return "no e-mail address: see --links"
    return f"shares {invitee.email} with others: see --shared"
