"""Anonymises a person. Their name is replaced by a random reference, and their official actions stay on record."""

from __future__ import annotations

import json
import re
import secrets
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, Table, UniqueConstraint, delete, func, or_, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import TaskFilter, distinct_replacement
from saanphaen.web.administration.privacy import person_rows as rows
from saanphaen.web.administration.privacy.change_requests import erase_from_requests
from saanphaen.web.administration.privacy.index_cleanup import compact_sqlite_indexes
from saanphaen.web.administration.privacy.inventory import BY_TABLE, PERSONAL
from saanphaen.web.administration.privacy.models import PrivacyAction
from saanphaen.web.administration.privacy.person import DataSubject, PersonUnknown
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind, TableDescription, Treatment
from saanphaen.workflows.core.errors import N_, REASON_FIELDS, DomainError
from saanphaen.workflows.core.files.erasure import erase_files
from saanphaen.workflows.core.search.indexing import remove_name_from_index
from saanphaen.workflows.organization.name_order import name_order
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.organization.positions.corrections import ANONYMISED_NAME_PREFIX
from saanphaen.workflows.organization.staffing.undo_record import erase_records
from saanphaen.workflows.plans.content.storage.change_log import count_entries_showing, note_erasure
from saanphaen.workflows.plans.documents.public_book_recall import recall_public_books

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

Progress = Callable[[int, int], None]
_MAX_COUNTED_TASKS: Final = 20
# Matches a field name with its colon, or else any other JSON string as group 1.
_JSON_STRING: Final = re.compile(r'"[a-z_]\w*"\s*:|("(?:[^"\\]|\\.)*")', re.ASCII)
# The person's rows in these tables are deleted before the account itself is erased.
_SIGN_IN_TABLES: Final = (
    "web_session",
    "web_identity",
    "web_second_factor",
    "web_recovery_code",
    "web_one_time_link",
    "web_password_request",
    "web_throttle",
)


class PersonStillActive(DomainError):
    """Expected somebody who has left, but the person holds a position or has open tasks."""

    code = "still_acting"
    user_message = N_(
        "Only people who have left can be anonymised. End their positions and reassign their tasks first."
    )


class NothingToErase(DomainError):
    """Expected personal data, but there is none, or it was already erased."""

    code = "nothing_to_erase"
    user_message = N_("There is no more data to remove for this person. Check that you have chosen the right one.")


class ReasonNeeded(DomainError):
    """Expected a reason, but there is none."""

    code = "reason_required"
    fields = REASON_FIELDS
    user_message = N_("This outcome requires a reason.")


@dataclass(frozen=True, slots=True)
class AffectedRows:
    """The number of a person's rows in one table, and how anonymisation treats them."""

    table: str
    rows: int
    treatment: Treatment


@dataclass(frozen=True, slots=True)
class AnonymisationPreview:
    """The changes that an anonymisation would make, and the positions and tasks that prevent it."""

    subject: DataSubject
    affected_rows: tuple[AffectedRows, ...]
    positions: tuple[str, ...]  # the positions that the person holds or acts in today
    tasks: int  # the number of the person's open tasks

    @property
    def rows_to_anonymise(self) -> list[AffectedRows]:
        """The rows that would be erased, deleted or have the name replaced."""
        return [affected for affected in self.affected_rows if affected.treatment is not Treatment.BY_LAW]

    @property
    def rows_kept_by_law(self) -> list[AffectedRows]:
        """The rows that the law requires to be kept. Their person ID does not reveal who the person was."""
        return [affected for affected in self.affected_rows if affected.treatment is Treatment.BY_LAW]

    @property
    def is_possible(self) -> bool:
        """Whether there is data to remove, and no position or task prevents it."""
        return not self.positions and not self.tasks and bool(self.rows_to_anonymise)


@dataclass(frozen=True, slots=True)
class AnonymisationResult:
    """The result of an anonymisation, with the number of affected rows in each table."""

    reference: str  # the text that replaces the person's name
    counts: dict[str, int]


def preview(read: UnitOfWork, subject: DataSubject) -> AnonymisationPreview:
    """Count the rows that anonymising a person would remove and keep."""
    session = read.session
    positions: Sequence[str] = ()
    tasks = 0
    if subject.id:
        positions = sorted({capacity.position for capacity in capacities_of(session, subject.id, read.now)})
        tasks = len(read.tasks.find(TaskFilter(assignee=subject.id), limit=_MAX_COUNTED_TASKS))
    affected_rows = [
        AffectedRows(name, count, description.treatment)
        for description in PERSONAL
        for name, count in _count_affected_rows(read, description, subject).items()
    ]
    # In the change log, names are replaced when it is read.
    affected_rows.append(
        AffectedRows("content_change", count_entries_showing(session, subject.names), Treatment.REPLACED)
    )
    return AnonymisationPreview(
        subject, tuple(affected for affected in affected_rows if affected.rows), tuple(positions), tasks
    )


def anonymise(
    uow: UnitOfWork, subject: DataSubject, *, reason: str, progress: Progress | None = None
) -> AnonymisationResult:
    """Remove a person's personal data from all tables, in one transaction. Call `clean_after_erasure` after it.

    Args:
        uow: The unit of work, in the name of an administrator.
        subject: The person to anonymise.
        reason: The justification, which is stored permanently, also in the audit log, with the name replaced.
        progress: Receives the number of audit chains processed and their total.

    Raises:
        ReasonNeeded: There is no reason.
        PersonStillActive: The person holds a position today or has open tasks.
        NothingToErase: There is no data left to remove.
        NotAuthorized: The actor is not an administrator.
    """
    if not reason.strip():
        raise ReasonNeeded
    impact = preview(uow, subject)
    if impact.positions or impact.tasks:
        raise PersonStillActive(
            f"Expected somebody who has left, but {subject.id} acts in {len(impact.positions)} positions and has "
            f"{impact.tasks} open tasks; end the positions and hand the tasks over first.",
            positions=impact.positions,
            tasks=impact.tasks,
        )
    if not impact.rows_to_anonymise:
        raise NothingToErase(f"Expected data of {subject.id or 'this name'}, but nothing is left that could be erased.")
    reference = new_reference()
    reason = _replace_in_text(reason, subject, reference)
    erase_subject(uow, subject, reference, reason=reason.strip(), progress=progress)
    counts = {affected.table: affected.rows for affected in impact.rows_to_anonymise}
    record_privacy_action(uow, "anonymise", subject, reason=reason.strip(), counts=counts)
    compact_sqlite_indexes(uow.session.connection())
    return AnonymisationResult(reference, counts)


def new_reference() -> str:
    """Return a random text to put in the place of a name."""
    return f"{ANONYMISED_NAME_PREFIX}{secrets.token_hex(4).upper()}]"


def erase_subject(
    uow: UnitOfWork, subject: DataSubject, reference: str, *, reason: str, progress: Progress | None = None
) -> None:
    """Carry out an anonymisation that has been decided, without checking or logging it."""
    for name in subject.names:
        uow.erasure.erase(name, reference, reason=reason, progress=progress)
        remove_name_from_index(uow.session, name)
    _erase_account(uow.session, subject, uow)
    # The engine has already handled its own tables (bpm_*) above.
    for description in PERSONAL:
        if description.treatment in (Treatment.REPLACED, Treatment.ERASED) and not description.table.startswith("bpm_"):
            _replace_names(uow.session, description, subject, reference)
        elif description.treatment is Treatment.DELETED:
            _delete_rows(uow, description, subject, reference)
    erase_from_requests(uow, subject, reference)
    # Published plan books may contain the name.
    recall_public_books(uow.session)
    for name in subject.names:
        note_erasure(uow.session, name, reference, now=uow.now)
    if subject.id:
        erase_records(uow.session, subject.id)
        _erase_person(uow.session, subject, reference, uow)


def record_privacy_action(
    uow: UnitOfWork, kind: str, subject: DataSubject, *, reason: str, counts: dict[str, int]
) -> None:
    """Log an action on a person's data, such as an export or an anonymisation.

    The log can never be changed, so the person's name is left out of the reason.
    """
    uow.session.add(
        PrivacyAction(
            at=uow.now,
            kind=kind,
            person_id=subject.id,
            actor=uow.actor.id,
            capacity=uow.actor.capacity,
            reason=_replace_in_text(reason, subject, "[…]"),
            counts=json.dumps(counts, sort_keys=True),
        )
    )
    uow.session.flush()


def _count_affected_rows(read: UnitOfWork, description: TableDescription, subject: DataSubject) -> dict[str, int]:
    """Count the rows of one table that belong to the person or mention them, except those already erased."""
    session = read.session
    mentions_name = rows.mentions(session, description, subject)
    if description.treatment in (Treatment.REPLACED, Treatment.ATTESTED):
        # The person ID reveals nothing, so it stays.
        return rows.counts(session, [(description, mentions_name)])
    own_rows = _own_rows(read, description, subject)
    conditions = [condition for condition in (own_rows, mentions_name) if condition is not None]
    if description.table == "org_person" and subject.is_erased:
        return {}
    if description.table == "web_account":
        table = rows.table_of(description)
        conditions = [condition & ~table.c.login.startswith("erased-") for condition in conditions]
    return rows.counts(session, [(description, or_(*conditions) if conditions else None)])


def _replace_names(session: Session, description: TableDescription, subject: DataSubject, reference: str) -> None:
    table = rows.table_of(description)
    for column in description.columns_of_kind(*rows.FREE_TEXT_KINDS):
        if table.name == "org_person":
            continue
        for name in subject.names:
            stored_name = rows.as_stored(description, column, name)
            statement = update(table)
            # A new revision invalidates the copies that processes have cached.
            if table.name == "content_object":
                statement = statement.values(revision=table.c.revision + 1)
            has_name = rows.contains_text(session, table.c[column], stored_name)
            if description.columns[column] is not ColumnKind.DATA:
                replacement = _column_replacement(session, table, column, stored_name, reference)
                replaced = func.replace(table.c[column], stored_name, replacement)
                session.execute(statement.where(has_name).values({column: replaced}))
                continue
            keys = list(table.primary_key.columns)
            matching = select(table).where(has_name).with_for_update(key_share=True)
            for row in session.execute(matching).mappings().all():
                row_update = statement.where(*(key == row[key.name] for key in keys))
                session.execute(row_update.values({column: _replace_in_json(row[column], name, reference)}))


def _column_replacement(session: Session, table: Table, column: str, name: str, reference: str) -> str:
    """Return the reference, with a number if two spellings would otherwise collide in a unique column."""
    unique_keys = [table.primary_key.columns]
    unique_keys += [constraint.columns for constraint in table.constraints if isinstance(constraint, UniqueConstraint)]
    unique_keys += [index.columns for index in table.indexes if index.unique]
    if not any(column in key for key in unique_keys):
        return reference
    has_either = or_(*(rows.contains_text(session, table.c[column], text) for text in (name, reference)))
    return distinct_replacement(session.scalars(select(table.c[column]).where(has_either)), name, reference)


def _replace_in_text(text: str, subject: DataSubject, reference: str) -> str:
    for name in subject.names:
        text = text.replace(name, reference)
    return text


def _replace_in_json(document: str, name: str, reference: str) -> str:
    """Replace a name in the strings of a JSON document, and keep its field names, numbers and layout."""
    keys: set[str] = set()
    try:
        json.loads(document, object_hook=keys.update)
    except ValueError:
        return document.replace(name, reference)
    reference = distinct_replacement(keys, name, reference)

    def replace_string(match: re.Match[str]) -> str:
        text = json.loads(match[1]) if match[1] else ""
        return json.dumps(text.replace(name, reference), ensure_ascii=False) if name in text else match[0]

    return _JSON_STRING.sub(replace_string, document)


def _own_rows(read: UnitOfWork, description: TableDescription, subject: DataSubject) -> ColumnElement[bool] | None:
    """Select the person's own rows, except those that the inventory keeps."""
    condition = rows.belongs_to(description, subject)
    if condition is not None and description.kept_rows is not None:
        return condition & ~description.kept_rows(read, subject.id)
    return condition


def _delete_rows(uow: UnitOfWork, description: TableDescription, subject: DataSubject, reference: str) -> None:
    """Delete the person's own rows, and replace their name in other people's rows."""
    session = uow.session
    condition = _own_rows(uow, description, subject)
    if condition is not None and description.table == "case_file":
        erase_files(uow, session.scalars(select(rows.table_of(description).c.sha256).where(condition)))
    if condition is not None and description.table not in _SIGN_IN_TABLES:
        session.execute(delete(rows.table_of(description)).where(condition))
    _replace_names(session, description, subject, reference)


def _erase_account(session: Session, subject: DataSubject, uow: UnitOfWork) -> None:
    if not subject.id:
        return
    for name in _SIGN_IN_TABLES:
        condition = rows.belongs_to(BY_TABLE[name], subject)
        if condition is not None:
            session.execute(delete(rows.table_of(BY_TABLE[name])).where(condition))
    table = rows.table_of(BY_TABLE["web_account"])
    statement = update(table).where(table.c.person_id == subject.id)
    values = {"login": f"erased-{secrets.token_hex(6)}", "password_hash": None, "address_mark": None}
    session.execute(statement.values(**values, disabled_at=func.coalesce(table.c.disabled_at, uow.now)))


def _erase_person(session: Session, subject: DataSubject, reference: str, uow: UnitOfWork) -> None:
    table: Table = rows.table_of(BY_TABLE["org_person"])
    statement = update(table).where(table.c.id == subject.id)
    values = {"name": reference, "name_order": name_order(reference), "email": None}
    session.execute(statement.values(**values, left_at=func.coalesce(table.c.left_at, uow.now)))
    if session.scalar(select(table.c.name).where(table.c.id == subject.id)) != reference:
        raise PersonUnknown
