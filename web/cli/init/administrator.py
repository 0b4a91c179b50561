"""The first administrator: a person of the organisation with an account, and a one-time link to its password."""

from __future__ import annotations

from dataclasses import dataclass

from flask_babel import gettext as _
from sqlalchemy import select

from engine import SYSTEM, ProcessEngine, UnitOfWork
from web.cli.init.errors import InstallationRefused
from web.core.config.settings import Settings
from web.organization.accounts import service
from web.organization.accounts.credentials.one_time_links import Purpose
from web.organization.accounts.invites.invitations import Admission, admit
from web.organization.accounts.models import Account, are_open
from workflows.organization.models import Holding, Person, covers
from workflows.organization.positions.appointments import appoint, register_person
from workflows.organization.positions.start_times import first_today
from workflows.organization.roles import ADMIN


@dataclass(frozen=True, slots=True)
class Newcomer:
    """Who shall be the first."""

    name: str
    email: str  # or nothing
    login: str


def find_administrator(engine: ProcessEngine) -> str | None:
    """Name an administrator who has an account, best one who has signed in; None where there is none yet."""
    with engine.reading() as read:
        found = _find(read)
        return None if found is None else read.session.get_one(Person, found.person_id).name


def make_administrator(engine: ProcessEngine, who: Newcomer) -> None:
    """Register a person, appoint them administrator and give them an account without a password.

    Raises:
        InstallationRefused: There is an account of this name.
    """
    with engine.unit_of_work() as uow:
        if _find(uow) is not None:  # somebody was faster
            return
        if service.any_account(uow.session, login=who.login) is not None:
            raise InstallationRefused(f"Expected a new account, but {who.login!r} is there already: name another.")
        person = register_person(uow.session, who.name, email=who.email or None)
        start = first_today(uow.session, ADMIN, person.id, uow.now)
        appoint(uow.session, person.id, ADMIN, start=start, actor=SYSTEM, now=uow.now)
        service.create_account(uow.session, person_id=person.id, login=who.login, password_hash=None, now=uow.now)


def invite_administrator(engine: ProcessEngine, settings: Settings) -> Admission | None:
    """Make a new link for an administrator who has never signed in; None where one has."""
    with engine.unit_of_work() as uow:
        found = _find(uow)
        if found is None or found.has_begun:
            return None
        return admit(uow.session, [found], Purpose.INVITATION, now=uow.now, settings=settings)[0]


def logins_of(engine: ProcessEngine, admitted: Admission) -> str:
    """Return every name by which somebody signs in: the e-mail address where it is theirs alone, and the account's."""
    with engine.reading() as read:
        account = read.session.get_one(Account, admitted.account_id)
        if account.login == admitted.login:
            return admitted.login
        return str(_("%(address)s or %(account)s", address=admitted.login, account=account.login))


def _find(work: UnitOfWork) -> Account | None:
    """Find the account of an administrator: one that can be opened before one that cannot."""
    query = (
        select(Account)
        .join(Holding, Holding.person_id == Account.person_id)
        .where(Holding.position == ADMIN, covers(Holding, work.now), are_open(work.now))
        .order_by(Account.has_begun.desc(), Account.id)
        .limit(1)
    )
    return work.session.scalars(query).first()
