"""The registers of a plan as pages show them: editions with files, decisions, inputs."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, partial
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.database.read_cache import once_per_reading
from workflows.core.database.registers import Register, plain_register
from workflows.core.form_values import points_of
from workflows.organization.bodies import Body, Outcome
from workflows.organization.name_order import name_order
from workflows.plans.data_requests.inputs import external_members
from workflows.plans.editions.duplicate_files import rival_books
from workflows.plans.editions.edition_status import Verdict, verdicts_on
from workflows.plans.editions.files import Upload, sealed_until, with_successors
from workflows.plans.editions.generated_minutes import generated_minutes
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.editions.printed_documents import stand_ins
from workflows.plans.editions.submission_package import asked_in_package, kept_with, missing_of
from workflows.plans.handover.seal_on_send import remarks_of, standing_return
from workflows.plans.models import (
    ClusterInput,
    Cycle,
    CycleUnit,
    DataReturn,
    Decision,
    Document,
    Edition,
    PlanFile,
)
from workflows.plans.queries.skipped_decisions import LeftOutView, instead_of, left_out_of
from workflows.plans.records import DECISIONS, EDITIONS, FILES, SENDINGS
from workflows.plans.rules.plan_types import plans_of_family
from workflows.plans.schedule.cycles import plan_key
from workflows.plans.states import AGAINST, DocumentState, FileRole, InputState, Subject

_YEARS_BACK = 10
_INPUTS: Final[Register[int, ClusterInput]] = plain_register(
    select(ClusterInput.__table__).order_by(ClusterInput.id), ClusterInput.document_id
)
_DATA_RETURNS: Final[Register[int, DataReturn]] = plain_register(
    select(DataReturn.__table__).order_by(DataReturn.unit), DataReturn.document_id
)


@dataclass(frozen=True, slots=True)
class FileView(Upload):
    """One file."""

    id: int
    role: str
    media_type: str
    size: int
    uploaded_by: str
    edition: int | None
    copied: bool
    went_out: bool = False  # of the plan as a whole, and there when an edition was sent on
    superseded_by: tuple[Upload, ...] = ()  # the files that count in its place
    withheld: bool = False  # from partners, by its unit
    partners: str = ""  # told to its unit: they read it `now`, `later`, once the plan is `submitted`, or `never`


@dataclass(frozen=True, slots=True)
class EditionView:
    """One edition with its files."""

    number: int
    state: str
    verdict: Verdict
    hash: str
    note: str
    created_at: dt.datetime
    created_by: str
    capacity: str
    files: tuple[FileView, ...]
    find_missing: Callable[[], tuple[FileRole, ...]] = field(compare=False)
    rival_books: tuple[str, ...] = ()  # the names of its plan books, where one may have been meant to replace another
    sealed_at: dt.datetime | None = None

    @property
    def missing(self) -> tuple[FileRole, ...]:
        """The members of the package that the edition lacks. They are looked up at the first use."""
        return self.find_missing()


@dataclass(frozen=True, slots=True)
class DecisionView:
    """One decision."""

    body: str
    subject: str
    outcome: str
    edition: int | None
    hash: str | None
    comment: str
    meeting_no: str
    meeting_date: dt.date | None
    actor: str
    capacity: str
    at: dt.datetime
    left_out: LeftOutView | None = None  # nobody has decided
    id: int = 0
    word: str = ""  # in which it was taken, where that is known
    remarks: tuple[str, ...] = ()
    correction: str = ""  # why it replaces an earlier version
    is_replaced: bool = False
    fix_by: dt.date | None = None
    task_id: str | None = None  # also of its corrections
    paper_id: int | None = None

    @property
    def consents(self) -> bool:
        """Tell whether a body has said yes."""
        return self.outcome not in AGAINST

    @property
    def is_receipt(self) -> bool:
        """Tell whether it only records that the letter "no revision" has come: nobody has decided anything."""
        return (self.body, self.subject) == (Body.CENTRAL_TEAM, Subject.REVIEW)

    @property
    def stands(self) -> bool:
        """Tell whether it was neither corrected nor taken back."""
        return not self.is_replaced and self.outcome != Outcome.RECALLED


@dataclass(frozen=True, slots=True)
class ReturnView:
    """The decision that sent a plan back, with its observations, until an edition goes on again."""

    body: str
    comment: str
    edition: int | None
    actor: str
    capacity: str
    at: dt.datetime
    remarks: tuple[str, ...]
    is_rejection: bool
    paper_id: int | None = None
    decided_on: dt.date | None = None  # as a letter reports it


@dataclass(frozen=True, slots=True)
class SendingView:
    """One time that an edition was sent on; `missing` are kinds of files."""

    edition: int
    hash: str
    element_id: str
    missing: tuple[str, ...]
    reason: str
    actor: str
    capacity: str
    at: dt.datetime


@dataclass(frozen=True, slots=True)
class OwedView:
    """An agency that was asked for data, and whether it answered."""

    unit: str
    name: str
    returned_at: dt.datetime | None
    summary: str
    needs: str
    source: str = ""  # of its data, and their date
    paper_id: int | None = None


@dataclass(frozen=True, slots=True)
class InputView:
    """A member province's input to a cluster plan; `received_at` is empty for one that is missing."""

    province: str
    name: str
    received_at: dt.datetime | None
    late: bool
    state: str
    projects: str
    summary: str
    comment: str
    after_closing: bool = False  # it came when the cluster had closed its inputs, whatever its date
    joined_after_closing: bool = False  # the province was not in the cycle then
    to: str = ""  # the key of the cluster's plan, where something came
    id: int | None = None  # of what came
    paper_id: int | None = None

    @property
    def in_time_but_closed(self) -> bool:
        """Tell whether it met its date, and is an addendum all the same."""
        return self.after_closing and not self.late


def last_word(decisions: Sequence[DecisionView], bodies: Collection[str]) -> DecisionView | None:
    """Return the last decision that stands of any of these bodies."""
    return next((one for one in reversed(decisions) if one.stands and one.body in bodies), None)


def editions_of(session: Session, document: Document) -> tuple[EditionView, ...]:
    """Return the editions, newest first."""
    found, files = EDITIONS.of(session, document.id)[::-1], FILES.of(session, document.id)
    numbers = {edition.id: edition.number for edition in found}
    verdicts = verdicts_on(session, document, found)

    def missing_in(edition: Edition) -> tuple[FileRole, ...]:
        own = (file for file in files if file.edition_id in {edition.id, None})
        absent = missing_of(asked_in_package(session, document), own, stand_ins(session, files))
        return generated_minutes(session, document.id).still_missing(absent, document.id, edition.number)

    return tuple(
        EditionView(
            number=edition.number,
            state=edition.state,
            verdict=verdicts[edition.number],
            sealed_at=edition.sealed_at,
            hash=edition.hash,
            note=edition.note,
            created_at=edition.created_at,
            created_by=edition.created_by,
            capacity=edition.capacity,
            files=tuple(_file(file, numbers) for file in files if file.edition_id == edition.id),
            find_missing=cache(partial(missing_in, edition)),
            rival_books=rival_books(file for file in files if file.edition_id == edition.id),
        )
        for edition in found
    )


def files_of_plan(session: Session, document: Document) -> tuple[FileView, ...]:
    """Return the files that hang on the plan as a whole, the superseded ones last."""
    files = kept_with(session, document)
    until = sealed_until(session, document) if files else None
    return tuple(
        replace(_file(file, {}), went_out=until is not None and file.uploaded_at <= until, superseded_by=others)
        for file, others in with_successors(files)
    )


def decisions_of(session: Session, document: Document) -> tuple[DecisionView, ...]:
    """Return the decisions on a plan, oldest first."""
    decisions = DECISIONS.of(session, document.id)
    has_skips = any(decision.outcome == Outcome.SKIPPED for decision in decisions)
    return decision_views(decisions, left_out_of(session, document) if has_skips else ())


def decision_views(found: Sequence[Decision], left_out: tuple[LeftOutView, ...] = ()) -> tuple[DecisionView, ...]:
    """Return decisions, or what stands instead of them; all versions of each have to be among them."""
    replaced = {row.corrects for row in found}
    return tuple(
        DecisionView(
            row.body, row.subject, row.outcome, row.edition_number, row.edition_hash, row.comment, row.meeting_no,
            row.meeting_date, row.actor, row.capacity, row.at, instead_of(row, left_out), row.id, row.word,
            tuple(points_of(row.remarks)), row.correction, row.id in replaced, row.fix_by, row.task_id, row.paper_id,
        )
        for row in found
    )  # fmt: skip


def sendings_of(session: Session, document: Document) -> tuple[SendingView, ...]:
    """Return when which edition was sent on, oldest first."""
    found = SENDINGS.of(session, document.id)
    return tuple(
        SendingView(
            row.edition_number, row.edition_hash, row.element_id, tuple(filter(None, row.missing.split(","))),
            row.reason, row.actor, row.capacity, row.at,
        )
        for row in found
    )  # fmt: skip


def returned_to(session: Session, document: Document) -> ReturnView | None:
    """Return why a plan is back with its writers; None where it is not."""
    found = standing_return(session, document)
    if found is None:
        return None
    remarks = tuple(remarks_of(session, found))
    return ReturnView(
        found.body,
        found.comment,
        found.edition_number,
        found.actor,
        found.capacity,
        found.at,
        remarks,
        found.outcome == Outcome.REJECT,
        found.paper_id,
        found.meeting_date if found.paper_id else None,
    )


@once_per_reading
def owed_to(session: Session, document: Document) -> tuple[OwedView, ...]:
    """Return who was asked for data; who has not answered comes first."""
    found = _DATA_RETURNS.of(session, document.id)
    views = [
        OwedView(row.unit, row.name, row.returned_at, row.summary, row.needs, row.source, row.paper_id) for row in found
    ]
    return tuple(sorted(views, key=lambda view: (view.returned_at is not None, name_order(view.name))))


@once_per_reading
def inputs_to(session: Session, document: Document) -> tuple[InputView, ...]:
    """Return the inputs to a cluster plan; member provinces that sent nothing are named with an empty moment."""
    home, closed = session.get(CycleUnit, (document.cycle_id, document.unit)), document.inputs_closed_at
    assert home is not None
    members = session.execute(
        select(CycleUnit, Document.opened_at)
        .outerjoin(Document, (Document.cycle_id == CycleUnit.cycle_id) & (Document.unit == CycleUnit.unit))
        .where(CycleUnit.cycle_id == document.cycle_id, CycleUnit.cluster == document.unit)
        .order_by(CycleUnit.unit)
    ).all()
    rows: dict[str, list[ClusterInput]] = {}
    for row in _INPUTS.of(session, document.id):
        rows.setdefault(row.province, []).append(row)
    views: list[InputView] = []
    external = external_members(session, session.get_one(Cycle, document.cycle_id), document)
    for member, began in (*((row[0], row[1]) for row in members), *((one, None) for one in external)):
        came: Sequence[ClusterInput] = rows.get(member.unit, ())
        joined = closed is not None and member.joining > home.joining and (began is None or began > closed)
        views += [
            InputView(
                member.unit, member.name, row.received_at, row.late, row.state, row.projects, row.summary, row.comment,
                after_closing=closed is not None and row.state != InputState.RECEIVED and row.received_at >= closed,
                joined_after_closing=joined, to=document.plan_key, id=row.id, paper_id=row.paper_id,
            )
            for row in came
        ]  # fmt: skip
        if not came and (member in external or member.feeds(home)):
            views.append(
                InputView(
                    member.unit, member.name, None, late=False, state="", projects="", summary="", comment="",
                    joined_after_closing=joined,
                )
            )  # fmt: skip
    return tuple(views)


def input_from(session: Session, province: Document) -> InputView | None:
    """Return the first input of a province as its cluster sees it; None where it has no cluster in the cycle."""
    member = session.get(CycleUnit, (province.cycle_id, province.unit))
    if member is None or member.cluster is None:
        return None
    cluster = find_document(session, plan_key(session.get_one(Cycle, province.cycle_id).code, member.cluster))
    sent = inputs_to(session, cluster) if cluster is not None else ()
    return next((row for row in sent if row.province == province.unit), None)


def kept_for(session: Session, document: Document) -> tuple[InputView, ...]:
    """Return the inputs that earlier plans of a cluster have kept, since the last one that was announced."""
    own = session.get_one(Cycle, document.cycle_id)
    family = reversed(plans_of_family(session, document.unit, own.kind))
    earlier = [plan for plan, cycle in family if cycle.fiscal_year < own.fiscal_year]
    inputs = _INPUTS.of_each(session, [plan.id for plan in (document, *earlier[:_YEARS_BACK])])
    kept: list[InputView] = []
    for plan in earlier[:_YEARS_BACK]:
        if any(row.state == InputState.CARRIED_OVER for row in inputs[plan.id]):
            kept += [row for row in inputs_to(session, plan) if row.state == InputState.CARRIED_OVER]
        if plan.state == DocumentState.ANNOUNCED:
            break
    return tuple(kept)


def _file(file: PlanFile, numbers: dict[int, int]) -> FileView:
    number = numbers.get(file.edition_id) if file.edition_id is not None else None
    return FileView(
        file.name, file.sha256, file.uploaded_at, file.id, file.role, file.media_type, file.size, file.uploaded_by,
        number, file.copied, withheld=file.withheld,
    )  # fmt: skip
