"""What follows when the register has another address of somebody: a link that lies at the earlier one is replaced."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import replace

from flask_babel import gettext as _
from flask_babel import ngettext
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from engine import UnitOfWork
from web.accounts.invitations import Admission, admit
from web.accounts.link_mail import has_mail, post
from web.accounts.links import Purpose, end_links
from web.accounts.models import Account, OneTimeLink, are_open
from web.accounts.names import names_of
from web.accounts.owners import note_addresses, owners_among, tell_owners
from web.core.composition import composition
from web.core.config.settings import Settings
from web.core.second_person import author
from workflows.notifications.kinds import WayIn
from workflows.notifications.models import Delivery


def follow_addresses(uow: UnitOfWork, persons: Collection[str]) -> Sequence[str]:
    """Let the letters with links follow people whose address has just changed; returns what to tell of it."""
    sent = readdress(uow.session, persons, now=uow.now, settings=composition().settings, by=uow.actor.id)
    note_addresses(uow, persons, by=author().id)
    told = []
    if reached := [each.email for each in sent if each.email]:
        told.append(
            ngettext(
                "The link sent to the previous address no longer works. A new email is being sent to %(addresses)s.",
                "The links sent to the previous addresses no longer work. New emails are being sent to %(addresses)s.",
                len(reached),
                addresses=", ".join(reached),
            )
        )
    if without := [each.name for each in sent if not each.email]:
        told.append(
            _(
                "The link sent to the previous address no longer works. No email address is on file for %(names)s. An"
                " administrator can print a sign-in slip with a new link.",
                names=", ".join(without),
            )
        )
    return [*told, *_names_from_now_on(uow, persons)]


def follow_names(uow: UnitOfWork, persons: Collection[str]) -> None:
    """Tell those who use an account that somebody else has just changed their name."""
    tell_owners(uow, owners_among(uow.session, persons), WayIn.NAME, by=author().id)


def _names_from_now_on(uow: UnitOfWork, persons: Collection[str]) -> Sequence[str]:
    """Say under which name somebody signs in with the new address, or without one; of a whole list nobody reads it."""
    if len(persons) != 1:
        return ()
    account = uow.session.scalars(select(Account).where(Account.person_id.in_(persons), are_open(uow.now))).first()
    if account is None:
        return ()
    login = names_of(uow.session, [account], now=uow.now)[account.id]
    return [str(_("From now on this person signs in as: %(name)s", name=login))]


def readdress(
    session: Session, persons: Collection[str], *, now: dt.datetime, settings: Settings, by: str = ""
) -> list[Admission]:
    """End the open links that these people got by mail, and send a new letter to the address that each has now.

    Links on paper stay as they are. Who gets no letter is returned without an address.
    """
    session.execute(update(Account).where(Account.person_id.in_(persons)).values(address_mark=None))
    moved = []
    for purpose, accounts in _lying_elsewhere(session, persons, now).items():
        admitted = admit(session, accounts, purpose, now=now, settings=settings)
        reached = [each for each in admitted if each.email and has_mail(settings)]
        post(session, reached, purpose, now=now, settings=settings, by=by)
        unreached = [replace(each, email="") for each in admitted if each not in reached]
        end_links(session, [each.account_id for each in unreached], purpose, now=now)
        moved += [*reached, *unreached]
    return moved


def _lying_elsewhere(session: Session, persons: Collection[str], now: dt.datetime) -> dict[Purpose, list[Account]]:
    """Return the accounts whose open link went out by mail, by what it is for."""
    by_mail = (
        select(Delivery.id)
        .where(Delivery.person_id == Account.person_id, Delivery.created_at >= OneTimeLink.created_at)
        .where(Delivery.kind == OneTimeLink.purpose)  # letters are called as what their link is for
    )
    found = (
        select(OneTimeLink.purpose, Account)
        .join(Account, Account.id == OneTimeLink.account_id)
        .where(Account.person_id.in_(persons), are_open(now), by_mail.exists())
        .where(OneTimeLink.used_at.is_(None), OneTimeLink.replaced_at.is_(None), OneTimeLink.ends_at > now)
        .order_by(Account.id)
    )
    lying: dict[Purpose, list[Account]] = defaultdict(list)
    for purpose, account in session.execute(found):
        lying[Purpose(purpose)].append(account)
    return lying
