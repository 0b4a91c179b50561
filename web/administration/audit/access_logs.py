"""Searches the file access log and the account activity log for the audit pages.

A capacity is the position in which a person acted. A sign-in slip is a printed one-time link with which a user sets a
password. People are shown under the names that they had at the time.
"""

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

from saanphaen.engine import SYSTEM
from saanphaen.web.administration.audit.forms import AuditCriteria
from saanphaen.web.administration.audit.search_results import AuditSearchResult, SearchableLog, parse_cursor
from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.display.change_authors import describe_command_line_author
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.web.organization.accounts.account_log import SLIP_USE_ACTIONS, AccountActionKind
from saanphaen.web.organization.accounts.models import Account, AccountAction, OneTimeLink
from saanphaen.workflows.notifications.kinds import AccountChangeKind
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, editions_containing_files
from saanphaen.workflows.plans.models import Document, FileRead

_ACCESS_LABELS: Final[Mapping[str, LazyString]] = {
    FileAccessMethod.SHOWN: _l("viewed"),
    FileAccessMethod.SAVED: _l("downloaded"),
    FileAccessMethod.COMPARED: _l("read in a comparison"),
}
ACCOUNT_ACTION_LABELS: Final[Mapping[str, LazyString]] = {
    AccountChangeKind.CLOSED: _l("Account closed"),
    AccountChangeKind.OPENED: _l("Account reopened"),
    AccountChangeKind.PASSWORD: _l("Password set by somebody else"),
    AccountChangeKind.SECOND_STEP: _l("Two-factor authentication reset"),
    AccountChangeKind.SLIP: _l("Sign-in slip created"),
    AccountChangeKind.ADDRESS: _l("Email address changed"),
    AccountChangeKind.OFFICE_ACCOUNT: _l("Work account unlinked"),
    AccountChangeKind.NAME: _l("Name changed"),
    AccountActionKind.INVITED: _l("Invited by email"),
    AccountActionKind.INVITED_BY_UNIT: _l("Invited by email without an administrator"),
    AccountActionKind.ADDRESS_CHECKED: _l("Email address checked"),
    AccountActionKind.INVITED_BY_SLIP: _l("Invited with a sign-in slip"),
    AccountActionKind.SLIP_USED: _l("Sign-in slip used"),
    AccountActionKind.INVITATION_USED: _l("First invitation slip used"),
    AccountActionKind.READDRESSED: _l("Email address changed before the account was first used"),
    AccountActionKind.READDRESSED_USED: _l("Invitation sent to the changed address was used"),
    AccountActionKind.LINK_SENT: _l("Link sent by email"),
    AccountActionKind.SIGNED_OUT: _l("Devices signed out"),
    AccountActionKind.MADE: _l("Account created with a password"),
    AccountActionKind.ADMINISTRATOR: _l("Made an administrator by command"),
}


def _find_file_reads(read: Reading, criteria: AuditCriteria, before: str, limit: int) -> list[AuditSearchResult]:
    query = select(FileRead, Document.plan_key).join(Document, Document.id == FileRead.document_id)
    query = query.where(*criteria.date_conditions(FileRead.at))
    if criteria.filters_by_plan:
        query = query.where(
            FileRead.document_id.in_(criteria.plans_query().with_only_columns(Document.id).correlate(None))
        )
    if criteria.person:
        query = query.where(FileRead.person_id == criteria.person)
    if criteria.action:
        # `way` is the access method, such as viewing or downloading.
        query = query.where(FileRead.way == criteria.action)
    if cursor := parse_cursor(before, 1):
        query = query.where(FileRead.id < cursor[0])
    rows = read.session.execute(query.order_by(FileRead.id.desc()).limit(limit)).all()
    names = directory().names_then(read.session, {file_read.person_id for file_read, _key in rows})
    capacities = {file_read.capacity for file_read, _key in rows}
    titles = {capacity: directory().capacity_title(read.session, capacity) for capacity in capacities}
    plans = composition().panels.subjects(read, sorted({key for _file_read, key in rows}))
    numbers_by_file = editions_containing_files(read.session, {file_read.document_id for file_read, _key in rows})
    editions = {
        file: [_("Edition %(number)s", number=", ".join(map(str, numbers)))]
        for file, numbers in numbers_by_file.items()
    }
    return [
        AuditSearchResult(
            place=str(file_read.id),
            at=file_read.at,
            action=f"{_ACCESS_LABELS[file_read.way]}: {file_read.name}",
            actor_name=" · ".join(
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


def _find_account_actions(read: Reading, criteria: AuditCriteria, before: str, limit: int) -> list[AuditSearchResult]:
    query = select(AccountAction).where(*criteria.date_conditions(AccountAction.at))
    if criteria.person:
        person_columns = (AccountAction.person_id, AccountAction.actor, AccountAction.approved_by)
        query = query.where(or_(*(column == criteria.person for column in person_columns)))
    if criteria.action:
        query = query.where(AccountAction.kind == criteria.action)
    if cursor := parse_cursor(before, 1):
        query = query.where(AccountAction.id < cursor[0])
    rows = read.session.scalars(query.order_by(AccountAction.id.desc()).limit(limit)).all()
    people = {person for action in rows for person in (action.person_id, action.actor, action.approved_by)}
    names = directory().names_then(read.session, people)
    return [
        AuditSearchResult(
            place=str(action.id),
            at=action.at,
            action=str(ACCOUNT_ACTION_LABELS[action.kind]),
            actor_name=_describe_actor(action, names),
            about=names.at(action.person_id, action.at) or action.person_id,
            url=url_for("staffing.person", person_id=action.person_id),
            comment=action.reason,
            facts=[_describe_slip_use(read.session, action)] if action.kind in SLIP_USE_ACTIONS else (),
        )
        for action in rows
    ]


def _describe_slip_use(session: Session, slip: AccountAction) -> str:
    at = _used_at(session, slip)
    return str(_("It was used on %(when)s.", when=date_time(at)) if at else _("No use of it is on record."))


def _used_at(session: Session, slip: AccountAction) -> dt.datetime | None:
    """Return when a printed sign-in slip was used, or None if no use is recorded.

    For a slip from before uses were logged, the time comes from its one-time link, as long as that is stored.
    """
    later = select(AccountAction).where(AccountAction.person_id == slip.person_id, AccountAction.id > slip.id)
    later = later.where(AccountAction.kind.in_([slip.kind, SLIP_USE_ACTIONS[slip.kind]]))
    following = session.scalar(later.order_by(AccountAction.id).limit(1))
    if following is not None and following.kind != slip.kind:
        return following.at
    link = select(OneTimeLink.used_at).join(Account, Account.id == OneTimeLink.account_id)
    link = link.where(Account.person_id == slip.person_id, OneTimeLink.created_at == slip.at)
    return session.scalar(link.order_by(OneTimeLink.id).limit(1))


def _describe_actor(action: AccountAction, names: HistoricalNames) -> str:
    actor_label = (
        describe_command_line_author(action.operator)
        if action.actor == SYSTEM.id
        else names.both(action.actor, action.approved_by, action.at)
    )
    return describe_responsible_person(action.kind, actor_label)


def describe_responsible_person(kind: str, actor_label: str) -> str:
    """Describe who is responsible for an account action.

    For the use of a link, the log knows only who created the link or changed its email address.
    """
    if kind == AccountActionKind.READDRESSED_USED:
        return str(_("The address was changed by: %(who)s", who=actor_label))
    return (
        str(_("The slip was made by: %(who)s", who=actor_label)) if kind in SLIP_USE_ACTIONS.values() else actor_label
    )


FILE_ACCESS_LOG: Final = SearchableLog(
    endpoint="audit.files",
    title=_l("File access log"),
    has_plan_filter=True,
    list_actions=lambda: [(str(access_kind), str(label)) for access_kind, label in _ACCESS_LABELS.items()],
    find=_find_file_reads,
)
ACCOUNT_ACTIVITY_LOG: Final = SearchableLog(
    endpoint="audit.accounts",
    title=_l("Account activity"),
    has_plan_filter=False,
    list_actions=lambda: [(str(kind), str(label)) for kind, label in ACCOUNT_ACTION_LABELS.items()],
    find=_find_account_actions,
)
