"""The registers beside the histories: who read which file, and what was done with accounts."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from flask import url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from engine import SYSTEM
from web.administration.audit.forms import Asked
from web.administration.audit.search_results import Found, Register, numbers_in
from web.core.composition import Reading, composition, directory
from web.core.display.change_authors import by_command
from web.core.text.formatting import date_time
from web.core.users.former_names import NamesThen
from web.organization.accounts.account_log import USE_OF, Deed
from web.organization.accounts.models import Account, AccountAct, OneTimeLink
from workflows.notifications.kinds import WayIn
from workflows.plans.access.read_log import ReadingWay, editions_holding
from workflows.plans.models import Document, FileRead

_WAYS: Final[Mapping[str, LazyString]] = {
    ReadingWay.SHOWN: _l("viewed"),
    ReadingWay.SAVED: _l("downloaded"),
    ReadingWay.COMPARED: _l("read in a comparison"),
}
ACCOUNT_ACTS: Final[Mapping[str, LazyString]] = {
    WayIn.CLOSED: _l("Account closed"),
    WayIn.OPENED: _l("Account reopened"),
    WayIn.PASSWORD: _l("Password set by somebody else"),
    WayIn.SECOND_STEP: _l("Two-factor authentication reset"),
    WayIn.SLIP: _l("Sign-in slip created"),
    WayIn.ADDRESS: _l("Email address changed"),
    WayIn.OFFICE_ACCOUNT: _l("Work account unlinked"),
    WayIn.NAME: _l("Name changed"),
    Deed.INVITED: _l("Invited by email"),
    Deed.INVITED_BY_SLIP: _l("Invited with a sign-in slip"),
    Deed.SLIP_USED: _l("Sign-in slip used"),
    Deed.INVITATION_USED: _l("First invitation slip used"),
    Deed.READDRESSED: _l("Email address changed before the account was first used"),
    Deed.READDRESSED_USED: _l("Invitation sent to the changed address was used"),
    Deed.LINK_SENT: _l("Link sent by email"),
    Deed.SIGNED_OUT: _l("Devices signed out"),
    Deed.MADE: _l("Account created with a password"),
    Deed.ADMINISTRATOR: _l("Made an administrator by command"),
}


def _readings(read: Reading, asked: Asked, before: str, limit: int) -> list[Found]:
    wanted = select(FileRead, Document.plan_key).join(Document, Document.id == FileRead.document_id)
    wanted = wanted.where(*asked.days(FileRead.at))
    if asked.names_plans:
        wanted = wanted.where(FileRead.document_id.in_(asked.plans().with_only_columns(Document.id).correlate(None)))
    if asked.person:
        wanted = wanted.where(FileRead.person_id == asked.person)
    if asked.act:
        wanted = wanted.where(FileRead.way == asked.act)
    if place := numbers_in(before, 1):
        wanted = wanted.where(FileRead.id < place[0])
    rows = read.session.execute(wanted.order_by(FileRead.id.desc()).limit(limit)).all()
    names = directory().names_then(read.session, {one.person_id for one, _key in rows})
    titles = {one: directory().capacity_title(read.session, one) for one in {one.capacity for one, _key in rows}}
    plans = composition().panels.subjects(read, sorted({key for _one, key in rows}))
    holding = editions_holding(read.session, {one.document_id for one, _key in rows})
    editions = {file: [_("Edition %(number)s", number=", ".join(map(str, all_)))] for file, all_ in holding.items()}
    return [
        Found(
            place=str(one.id),
            at=one.at,
            act=f"{_WAYS[one.way]}: {one.name}",
            who=" · ".join(filter(None, (names.at(one.person_id, one.at) or one.person_id, titles[one.capacity]))),
            about=plans[key].title,
            url=plans[key].url,
            facts=editions.get((one.document_id, one.name, one.sha256), ()),
            proof=f"SHA-256 {one.sha256}",
        )
        for one, key in rows
    ]


def _account_acts(read: Reading, asked: Asked, before: str, limit: int) -> list[Found]:
    wanted = select(AccountAct).where(*asked.days(AccountAct.at))
    if asked.person:
        named = (AccountAct.person_id, AccountAct.actor, AccountAct.approved_by)
        wanted = wanted.where(or_(*(column == asked.person for column in named)))
    if asked.act:
        wanted = wanted.where(AccountAct.kind == asked.act)
    if place := numbers_in(before, 1):
        wanted = wanted.where(AccountAct.id < place[0])
    rows = read.session.scalars(wanted.order_by(AccountAct.id.desc()).limit(limit)).all()
    people = {person for one in rows for person in (one.person_id, one.actor, one.approved_by)}
    names = directory().names_then(read.session, people)
    return [
        Found(
            place=str(one.id),
            at=one.at,
            act=str(ACCOUNT_ACTS[one.kind]),
            who=_who(one, names),
            about=names.at(one.person_id, one.at) or one.person_id,
            url=url_for("staffing.person", person_id=one.person_id),
            comment=one.reason,
            facts=[_use_in_words(read.session, one)] if one.kind in USE_OF else (),
        )
        for one in rows
    ]


def _use_in_words(session: Session, slip: AccountAct) -> str:
    at = _used_at(session, slip)
    return str(_("It was used on %(when)s.", when=date_time(at)) if at else _("No use of it is on record."))


def _used_at(session: Session, slip: AccountAct) -> dt.datetime | None:
    """Return when a slip was used; of one that is older than such records its link tells, as long as that is kept."""
    later = select(AccountAct).where(AccountAct.person_id == slip.person_id, AccountAct.id > slip.id)
    later = later.where(AccountAct.kind.in_([slip.kind, USE_OF[slip.kind]]))
    following = session.scalar(later.order_by(AccountAct.id).limit(1))
    if following is not None and following.kind != slip.kind:
        return following.at
    link = select(OneTimeLink.used_at).join(Account, Account.id == OneTimeLink.account_id)
    link = link.where(Account.person_id == slip.person_id, OneTimeLink.created_at == slip.at)
    return session.scalar(link.order_by(OneTimeLink.id).limit(1))


def _who(act: AccountAct, names: NamesThen) -> str:
    who = by_command(act.operator) if act.actor == SYSTEM.id else names.both(act.actor, act.approved_by, act.at)
    return as_maker(act.kind, who)


def as_maker(kind: str, who: str) -> str:
    """Return who stands behind an act; of a link that was used it is only known who made or redirected it."""
    if kind == Deed.READDRESSED_USED:
        return str(_("The address was changed by: %(who)s", who=who))
    return str(_("The slip was made by: %(who)s", who=who)) if kind in USE_OF.values() else who


READINGS: Final = Register(
    endpoint="audit.files",
    title=_l("File access log"),
    of_plans=True,
    acts=lambda: [(str(way), str(words)) for way, words in _WAYS.items()],
    find=_readings,
)
ACCOUNTS: Final = Register(
    endpoint="audit.accounts",
    title=_l("Account activity"),
    of_plans=False,
    acts=lambda: [(str(kind), str(words)) for kind, words in ACCOUNT_ACTS.items()],
    find=_account_acts,
)
