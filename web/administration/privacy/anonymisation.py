"""Anonymises a person. Their name is replaced by a random reference, and their official actions stay on record."""

from __future__ import annotations

import json
import secrets
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from types import MappingProxyType
from typing import TYPE_CHECKING, Final

from sqlalchemy import Table, delete, func, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import TaskFilter
from saanphaen.web.administration.privacy import person_rows as rows
from saanphaen.web.administration.privacy.change_requests import close_requests
from saanphaen.web.administration.privacy.index_cleanup import compact_sqlite_indexes
from saanphaen.web.administration.privacy.inventory import BY_TABLE, INVENTORY, PERSONAL
from saanphaen.web.administration.privacy.mentions import Cell, Mentions, find_mentions
from saanphaen.web.administration.privacy.models import PrivacyAction
from saanphaen.web.administration.privacy.passages import Answers, PassageFinder, replace_passages
from saanphaen.web.administration.privacy.person import IDENTIFYING_COLUMNS, DataSubject, PersonUnknown
from saanphaen.web.administration.privacy.replacement import Progress, Replacement
from saanphaen.web.administration.privacy.restore_copies import restore_copies
from saanphaen.web.administration.privacy.table_descriptions import TableDescription, Treatment
from saanphaen.workflows.core.errors import N_, REASON_FIELDS, DomainError
from saanphaen.workflows.core.files.erasure import erase_files
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment, overlaps
from saanphaen.workflows.organization.positions.corrections import ANONYMISED_NAME_PREFIX
from saanphaen.workflows.organization.staffing.undo_record import erase_records
from saanphaen.workflows.participation.opinions.answers.public_book_recall import recall_public_books

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_COUNTED_TASKS: Final = 20
_NO_ANSWERS: Final[Answers] = MappingProxyType({})
_FILE_OWNERS: Final = {"case_file": "author", "plan_file": "uploaded_by", "plan_return_file": "uploaded_by"}
"""The tables of submitted files, each with the column that says who uploaded the file."""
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
    """Expected somebody who has left, but the person has a present or future position, or open tasks."""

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
    positions: tuple[str, ...]  # the positions that the person holds or acts in, today or later
    tasks: int  # the number of the person's open tasks
    mentions: Mentions
    kept_records: tuple[Cell, ...]  # the records that cannot change, and that keep or may keep the name
    kept_files: tuple[str, ...]  # the names of the files that the person submitted
    restore_copies: tuple[str, ...]  # the names of the replaced databases that would be deleted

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
        return not self.positions and not self.tasks and bool(self.rows_to_anonymise or self.restore_copies)


@dataclass(frozen=True, slots=True)
class AnonymisationResult:
    """The result of an anonymisation, with the number of affected rows in each table."""

    reference: str  # the text that replaces the person's name
    counts: dict[str, int]


def preview(read: UnitOfWork, subject: DataSubject) -> AnonymisationPreview:
    """Find what anonymising a person would remove and keep. Doubtful passages count as the person's."""
    mentions = find_mentions(read, subject)
    cells = [cell for cell in mentions.cells if any(not passage.is_anothers for passage in cell.passages())]
    tasks = len(read.tasks.find(TaskFilter(assignee=subject.id), limit=_MAX_COUNTED_TASKS)) if subject.id else 0
    kept = {(cell.description.table, cell.record): cell for cell in cells if cell.is_kept and not cell.is_own}
    copies = () if subject.is_erased else restore_copies(read.session.connection().engine)
    return AnonymisationPreview(
        subject,
        _affected_rows(read, subject, cells),
        _present_and_future_positions(read, subject),
        tasks,
        mentions,
        tuple(kept.values()),
        _submitted_files(read, subject),
        tuple(copy.name for copy in copies),
    )


def anonymise(
    uow: UnitOfWork,
    subject: DataSubject,
    *,
    reason: str,
    answers: Answers = _NO_ANSWERS,
    progress: Progress | None = None,
) -> AnonymisationResult:
    """Remove a person's personal data from all tables, in one transaction.

    After the commit, call `delete_restore_copies` and `clean_after_erasure`.

    Args:
        uow: The unit of work, in the name of an administrator.
        subject: The person to anonymise.
        reason: The justification, which is stored permanently, also in the audit log, with the name replaced.
        answers: The administrator's decision on each passage that could be about somebody else.
        progress: Receives the number of audit chains processed and their total.

    Raises:
        ReasonNeeded: There is no reason.
        PersonStillActive: The person has a present or future position, or open tasks.
        NothingToErase: There is no data left to remove.
        PassagesUndecided: A doubtful passage has no answer.
        NotAuthorized: The actor is not an administrator.
    """
    if not reason.strip():
        raise ReasonNeeded
    uow.session.get(Person, subject.id, with_for_update=True)  # An appointment at the same time has to wait.
    impact = preview(uow, subject)
    if impact.positions or impact.tasks:
        raise PersonStillActive(
            f"Expected somebody who has left, but {subject.id} has {len(impact.positions)} present or future positions "
            f"and {impact.tasks} open tasks; end the positions and hand the tasks over first.",
            positions=impact.positions,
            tasks=impact.tasks,
        )
    if not impact.is_possible:
        raise NothingToErase(f"Expected data of {subject.id or 'this name'}, but nothing is left that could be erased.")
    mentions = impact.mentions
    mentions.ensure_decided(answers, for_erasure=True)
    reference = new_reference()
    reason = _without_name(reason.strip(), mentions.finder, reference)
    affected = _affected_rows(uow, subject, [cell for cell in mentions.cells if cell.names_the_person(answers)])
    counts = {share.table: share.rows for share in affected if share.treatment is not Treatment.BY_LAW}
    erase_subject(uow, mentions, reference, answers=answers, reason=reason, progress=progress)
    asked = (question.passage.key for question in mentions.questions(for_erasure=True))
    erased = [key for key in asked if answers[key]]
    record_privacy_action(uow, "anonymise", subject, reason=reason, counts=counts, passages=erased)
    compact_sqlite_indexes(uow.session.connection())
    return AnonymisationResult(reference, counts)


def new_reference() -> str:
    """Return a random text to put in the place of a name."""
    return f"{ANONYMISED_NAME_PREFIX}{secrets.token_hex(4).upper()}]"


def erase_subject(
    uow: UnitOfWork,
    mentions: Mentions,
    reference: str,
    *,
    answers: Answers,
    reason: str,
    progress: Progress | None = None,
) -> None:
    """Carry out an anonymisation that has been decided, without checking or logging it."""
    subject = mentions.subject
    Replacement(mentions, answers, reference).apply(uow, reason=reason, progress=progress)
    _erase_account(uow.session, subject, uow)
    for description in PERSONAL:
        if description.treatment is Treatment.DELETED:
            _delete_rows(uow, description, subject)
    close_requests(uow, subject, reference)
    # Published plan books may contain the name.
    recall_public_books(uow.session)
    if subject.id:
        erase_records(uow.session, subject.id)
        _erase_person(uow.session, subject, reference, uow)


def record_privacy_action(
    uow: UnitOfWork,
    kind: str,
    subject: DataSubject,
    *,
    reason: str,
    counts: Mapping[str, int],
    passages: Sequence[str] | None = None,
) -> None:
    """Log an action on a person's data, such as an export or an anonymisation.

    The log can never be changed, so the person's name and addresses are left out of the reason.
    """
    uow.session.add(
        PrivacyAction(
            at=uow.now,
            kind=kind,
            person_id=subject.id,
            actor=uow.actor.id,
            capacity=uow.actor.capacity,
            reason=_without_name(reason, PassageFinder(subject, ()), "[…]"),
            counts=json.dumps(counts, sort_keys=True),
            passages=None if passages is None else json.dumps(sorted(passages)),
        )
    )
    uow.session.flush()


def _without_name(reason: str, finder: PassageFinder, replacement: str) -> str:
    return replace_passages(reason, (found for found in finder.find(reason) if not found.is_anothers), replacement)


def _present_and_future_positions(read: UnitOfWork, subject: DataSubject) -> tuple[str, ...]:
    left_at = read.session.scalar(select(Person.left_at).where(Person.id == subject.id, Person.left_at <= read.now))
    positions: set[str] = set()
    for term in (PositionAppointment, ActingOrder):
        query = select(term.position).where(term.person_id == subject.id, overlaps(term, read.now, None))
        # A departure ends the terms that had begun.
        positions.update(read.session.scalars(query if left_at is None else query.where(term.valid_from > left_at)))
    return tuple(sorted(positions))


def _submitted_files(read: UnitOfWork, subject: DataSubject) -> tuple[str, ...]:
    names: list[str] = []
    for name, owner in _FILE_OWNERS.items() if subject.id else ():
        description = BY_TABLE[name]
        files = rows.table_of(description)
        query = select(files.c.name).where(files.c[owner] == subject.id).order_by(*files.primary_key.columns)
        if description.kept_rows is not None:
            query = query.where(description.kept_rows(read, subject.id))
        names += read.session.scalars(query)
    return tuple(names)


def _affected_rows(read: UnitOfWork, subject: DataSubject, cells: Collection[Cell]) -> tuple[AffectedRows, ...]:
    """Count the person's own rows and those with the given cells, table by table."""
    own_rows = {
        description.table: rows.erasable_rows(read, description, subject)
        for description in PERSONAL
        # Where only names are replaced, the person's ID stays, because it reveals nothing.
        if description.treatment not in (Treatment.REPLACED, Treatment.ATTESTED)
        and not (description.treatment is Treatment.ERASED and subject.is_erased)
    }
    own = rows.counts(read.session, ((BY_TABLE[name], condition) for name, condition in own_rows.items()))
    changed: dict[str, set[str]] = defaultdict(set)
    for cell in (cell for cell in cells if not cell.is_kept and not cell.is_own):
        changed[cell.description.table].add(cell.record)
    affected = []
    for description in INVENTORY:
        name, treatment = description.table, description.treatment
        if treatment is Treatment.BY_LAW:  # In a plan's change log, names are replaced when it is read.
            affected += [AffectedRows(name, own.get(name, 0), treatment)]
            affected += [AffectedRows(name, len(changed[name]), Treatment.REPLACED)]
        else:
            affected += [AffectedRows(name, own.get(name, 0) + len(changed[name]), treatment)]
    return tuple(share for share in affected if share.rows)


def _delete_rows(uow: UnitOfWork, description: TableDescription, subject: DataSubject) -> None:
    condition = rows.erasable_rows(uow, description, subject)
    if condition is None or description.table in _SIGN_IN_TABLES:
        return
    if description.table == "case_file":
        erase_files(uow, uow.session.scalars(select(rows.table_of(description).c.sha256).where(condition)))
    uow.session.execute(delete(rows.table_of(description)).where(condition))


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
    corrections = rows.table_of(BY_TABLE["org_correction"])
    is_identifying = (corrections.c.person_id == subject.id) & corrections.c.what.in_(IDENTIFYING_COLUMNS)
    session.execute(update(corrections).where(is_identifying).values(before=reference, after=reference))
    table: Table = rows.table_of(BY_TABLE["org_person"])
    statement = update(table).where(table.c.id == subject.id)
    values = {"name": reference, "name_order": name_order(reference), "email": None}
    session.execute(statement.values(**values, left_at=func.coalesce(table.c.left_at, uow.now)))
    if session.scalar(select(table.c.name).where(table.c.id == subject.id)) != reference:
        raise PersonUnknown
