"""Searches the file access log and the account activity log for the audit pages."""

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


def _readings(read: Reading, criteria: Asked, before: str, limit: int) -> list[Found]:
    query = select(FileRead, Document.plan_key).join(Document, Document.id == FileRead.document_id)
    query = query.where(*criteria.days(FileRead.at))
    if criteria.names_plans:
        query = query.where(FileRead.document_id.in_(criteria.plans().with_only_columns(Document.id).correlate(None)))
    if criteria.person:
        query = query.where(FileRead.person_id == criteria.person)
    if criteria.act:
        query = query.where(FileRead.way == criteria.act)
    if cursor := numbers_in(before, 1):
        query = query.where(FileRead.id < cursor[0])
    rows = read.session.execute(query.order_by(FileRead.id.desc()).limit(limit)).all()
    names = directory().names_then(read.session, {file_read.person_id for file_read, _key in rows})
    capacities = {file_read.capacity for file_read, _key in rows}
    titles = {capacity: directory().capacity_title(read.session, capacity) for capacity in capacities}
    plans = composition().panels.subjects(read, sorted({key for _file_read, key in rows}))
    numbers_by_file = editions_holding(read.session, {file_read.document_id for file_read, _key in rows})
    editions = {
        file: [_("Edition %(number)s", number=", ".join(map(str, numbers)))]
        for file, numbers in numbers_by_file.items()
    }
    return [
        Found(
            place=str(file_read.id),
            at=file_read.at,
            act=f"{_WAYS[file_read.way]}: {file_read.name}",
            who=" · ".join(
                filter(
                    None,
                    (names.at(file_read.person_id, file_read.at) or file_read.person_id, titles[file_read.capacity]),
                )
            ),
            about=plans[key].title,
            url=plans[key].url,
            facts=editions.get((file_read.document_id, file_read.name, file_read.sha256), ()),
            proof=f"SHA-256 {file_read.sha256}",
        )
        for file_read, key in rows
    ]


def _account_acts(read: Reading, criteria: Asked, before: str, limit: int) -> list[Found]:
    query = select(AccountAct).where(*criteria.days(AccountAct.at))
    if criteria.person:
        person_columns = (AccountAct.person_id, AccountAct.actor, AccountAct.approved_by)
        query = query.where(or_(*(column == criteria.person for column in person_columns)))
    if criteria.act:
        query = query.where(AccountAct.kind == criteria.act)
    if cursor := numbers_in(before, 1):
        query = query.where(AccountAct.id < cursor[0])
    rows = read.session.scalars(query.order_by(AccountAct.id.desc()).limit(limit)).all()
    people = {person for action in rows for person in (action.person_id, action.actor, action.approved_by)}
    names = directory().names_then(read.session, people)
    return [
        Found(
            place=str(action.id),
            at=action.at,
            act=str(ACCOUNT_ACTS[action.kind]),
            who=_who(action, names),
            about=names.at(action.person_id, action.at) or action.person_id,
            url=url_for("staffing.person", person_id=action.person_id),
            comment=action.reason,
            facts=[_use_in_words(read.session, action)] if action.kind in USE_OF else (),
        )
        for action in rows
    ]


def _use_in_words(session: Session, slip: AccountAct) -> str:
    at = _used_at(session, slip)
    return str(_("It was used on %(when)s.", when=date_time(at)) if at else _("No use of it is on record."))


def _used_at(session: Session, slip: AccountAct) -> dt.datetime | None:
    """Return when a printed sign-in slip was used, or None if no use is recorded.

    For a slip from before uses were logged, the time comes from its one-time link, as long as that is stored.
    """
    later = select(AccountAct).where(AccountAct.person_id == slip.person_id, AccountAct.id > slip.id)
    later = later.where(AccountAct.kind.in_([slip.kind, USE_OF[slip.kind]]))
    following = session.scalar(later.order_by(AccountAct.id).limit(1))
    if following is not None and following.kind != slip.kind:
        return following.at
    link = select(OneTimeLink.used_at).join(Account, Account.id == OneTimeLink.account_id)
    link = link.where(Account.person_id == slip.person_id, OneTimeLink.created_at == slip.at)
    return session.scalar(link.order_by(OneTimeLink.id).limit(1))


def _who(action: AccountAct, names: NamesThen) -> str:
    actor_label = (
        by_command(action.operator)
        if action.actor == SYSTEM.id
        else names.both(action.actor, action.approved_by, action.at)
    )
    return as_maker(action.kind, actor_label)


def as_maker(kind: str, who: str) -> str:
    """Describe who is responsible for an account action.

    For the use of a link, the log knows only who created the link or changed its email address.
    """
    if kind == Deed.READDRESSED_USED:
        return str(_("The address was changed by: %(who)s", who=who))
    return str(_("The slip was made by: %(who)s", who=who)) if kind in USE_OF.values() else who


READINGS: Final = Register(
    endpoint="audit.files",
    title=_l("File access log"),
    of_plans=True,
    acts=lambda: [(str(access_kind), str(label)) for access_kind, label in _WAYS.items()],
    find=_readings,
)
ACCOUNTS: Final = Register(
    endpoint="audit.accounts",
    title=_l("Account activity"),
    of_plans=False,
    acts=lambda: [(str(kind), str(label)) for kind, label in ACCOUNT_ACTS.items()],
    find=_account_acts,
)
