"""Creates the first administrator, with an account and a one-time link for setting the password."""

from __future__ import annotations

from dataclasses import dataclass

from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.engine import SYSTEM, ProcessEngine, UnitOfWork
from saanphaen.web.cli.init.errors import InstallationRefused
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose
from saanphaen.web.organization.accounts.invites.invitations import IssuedLink, issue_links
from saanphaen.web.organization.accounts.models import Account, are_open
from saanphaen.workflows.organization.models import Person, PositionAppointment, covers
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.positions.start_times import earliest_start_today
from saanphaen.workflows.organization.roles import ADMIN


@dataclass(frozen=True, slots=True)
class FirstAdministrator:
    """The details of the first administrator."""

    name: str
    email: str  # may be empty
    login: str


def find_administrator(engine: ProcessEngine) -> str | None:
    """Return the name of an administrator with an account, preferring one who has signed in, or None."""
    with engine.reading() as read:
        account = _find_administrator_account(read)
        return None if account is None else read.session.get_one(Person, account.person_id).name


def make_administrator(engine: ProcessEngine, administrator: FirstAdministrator) -> None:
    """Register a person, appoint them administrator and give them an account without a password.

    Raises:
        InstallationRefused: An account with this name exists.
    """
    with engine.unit_of_work() as uow:
        if _find_administrator_account(uow) is not None:  # another process created an administrator in the meantime
            return
        if service.any_account(uow.session, login=administrator.login) is not None:
            raise InstallationRefused(
                f"Expected a new account, but {administrator.login!r} already exists: name another."
            )
        person = register_person(uow.session, administrator.name, email=administrator.email or None)
        start = earliest_start_today(uow.session, ADMIN, person.id, uow.now)
        appoint(uow.session, person.id, ADMIN, start=start, actor=SYSTEM, now=uow.now)
        service.create_account(
            uow.session, person_id=person.id, login=administrator.login, password_hash=None, now=uow.now
        )


def invite_administrator(engine: ProcessEngine, settings: Settings) -> IssuedLink | None:
    """Create an invitation link for the administrator. Return None if there is none or one has signed in."""
    with engine.unit_of_work() as uow:
        account = _find_administrator_account(uow)
        if account is None or account.has_begun:
            return None
        return issue_links(uow.session, [account], Purpose.INVITATION, now=uow.now, settings=settings)[0]


def describe_logins(engine: ProcessEngine, admission: IssuedLink) -> str:
    """Describe the names with which a person signs in: the account name, and the email address if it is not shared."""
    with engine.reading() as read:
        account = read.session.get_one(Account, admission.account_id)
        if account.login == admission.login:
            return admission.login
        return str(_("%(address)s or %(account)s", address=admission.login, account=account.login))


def _find_administrator_account(uow: UnitOfWork) -> Account | None:
    """Find an administrator's account, preferring one that can already sign in."""
    query = (
        select(Account)
        .join(PositionAppointment, PositionAppointment.person_id == Account.person_id)
        .where(PositionAppointment.position == ADMIN, covers(PositionAppointment, uow.now), are_open(uow.now))
        .order_by(Account.has_begun.desc(), Account.id)
        .limit(1)
    )
    return uow.session.scalars(query).first()
