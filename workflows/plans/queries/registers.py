"""Builds the views of a plan's editions, files, decisions and inputs for display.

An edition is a numbered version of a plan, and a body is a committee or official who decides on it. Inputs are what
provinces contribute to their cluster's plan. In all views, `capacity` is the position in which the user acted, and
`paper_id` is set if the work was done on paper and entered later. A `Register` loads and caches a table's rows by plan.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, partial
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.database.registers import Register, plain_register
from saanphaen.workflows.core.form_values import split_stored_points
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.data_requests.inputs import external_members
from saanphaen.workflows.plans.editions.duplicate_files import multiple_book_names
from saanphaen.workflows.plans.editions.edition_status import EditionVerdict, verdicts_by_edition
from saanphaen.workflows.plans.editions.files import Upload, sealed_until, with_successors
from saanphaen.workflows.plans.editions.generated_minutes import generated_minutes
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.printed_documents import find_substituted_roles
from saanphaen.workflows.plans.editions.submission_package import (
    find_missing_roles,
    plan_level_files,
    required_package_roles,
)
from saanphaen.workflows.plans.handover.seal_on_send import find_pending_return, remarks_of
from saanphaen.workflows.plans.models import (
    ClusterInput,
    Cycle,
    CycleUnit,
    DataReturn,
    Decision,
    Document,
    Edition,
    PlanFile,
)
from saanphaen.workflows.plans.queries.skipped_decisions import SkippedDecisionView, skip_of_decision, skips_of_plan
from saanphaen.workflows.plans.records import DECISIONS, EDITIONS, FILES, SENDINGS
from saanphaen.workflows.plans.rules.plan_types import plans_of_family
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import (
    NON_CONSENTING_OUTCOMES,
    DecisionSubject,
    DocumentState,
    FileRole,
    InputState,
)

_YEARS_BACK = 10
_INPUTS: Final[Register[int, ClusterInput]] = plain_register(
    select(ClusterInput.__table__).order_by(ClusterInput.id), ClusterInput.document_id
)
_DATA_RETURNS: Final[Register[int, DataReturn]] = plain_register(
    select(DataReturn.__table__).order_by(DataReturn.unit), DataReturn.document_id
)


@dataclass(frozen=True, slots=True)
class FileView(Upload):
    """A file of an edition, or of the plan as a whole."""

    id: int
    role: str
    media_type: str
    size: int
    uploaded_by: str
    edition: int | None
    # Whether the file was inherited from an earlier edition.
    copied: bool
    went_out: bool = False  # a plan-level file that existed when an edition was submitted
    superseded_by: tuple[Upload, ...] = ()  # the files that replace this one
    withheld: bool = False  # the plan's unit withholds the file from partners
    partners: str = ""  # for the plan's unit, when partners can read it: `now`, `later`, `submitted` or `never`


@dataclass(frozen=True, slots=True)
class EditionView:
    """One edition with its files."""

    number: int
    state: str
    # The edition's status after its latest decision.
    verdict: EditionVerdict
    hash: str
    note: str
    created_at: dt.datetime
    created_by: str
    capacity: str
    files: tuple[FileView, ...]
    find_missing: Callable[[], tuple[FileRole, ...]] = field(compare=False)
    rival_books: tuple[str, ...] = ()  # names of plan books of which one may have been meant to replace another
    # When the edition became read-only.
    sealed_at: dt.datetime | None = None

    @property
    def missing(self) -> tuple[FileRole, ...]:
        """The required files that the edition lacks. They are looked up on first use."""
        return self.find_missing()


@dataclass(frozen=True, slots=True)
class DecisionView:
    """A body's decision, prepared for display."""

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
    skipped_step: SkippedDecisionView | None = None  # set if the decision was skipped
    id: int = 0
    word: str = ""  # the wording of the outcome, if known
    remarks: tuple[str, ...] = ()
    correction: str = ""  # why this version replaces an earlier one
    is_replaced: bool = False
    # The deadline that a return or postponement set.
    fix_by: dt.date | None = None
    task_id: str | None = None  # corrections keep the task of the original decision
    paper_id: int | None = None

    @property
    def consents(self) -> bool:
        """Whether the outcome is favourable."""
        return self.outcome not in NON_CONSENTING_OUTCOMES

    @property
    def is_receipt(self) -> bool:
        """Whether the entry only records receipt of a "no revision" letter, which is not a real decision."""
        return (self.body, self.subject) == (DecisionBody.CENTRAL_TEAM, DecisionSubject.REVIEW)

    @property
    def stands(self) -> bool:
        """Whether the decision is still valid, that is, neither corrected nor withdrawn."""
        return not self.is_replaced and self.outcome != DecisionOutcome.RECALLED


@dataclass(frozen=True, slots=True)
class ReturnView:
    """The decision that returned a plan, with its remarks. It applies until the next submission."""

    body: str
    comment: str
    edition: int | None
    actor: str
    capacity: str
    at: dt.datetime
    remarks: tuple[str, ...]
    is_rejection: bool
    paper_id: int | None = None
    decided_on: dt.date | None = None  # the date of the decision according to its paper record


@dataclass(frozen=True, slots=True)
class SendingView:
    """One submission of an edition. `missing` lists the roles of the required files that it lacked."""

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
    source: str = ""  # the source and date of the agency's data
    paper_id: int | None = None


@dataclass(frozen=True, slots=True)
class InputView:
    """A member province's input to a cluster plan. `received_at` is None if nothing has arrived."""

    province: str
    name: str
    received_at: dt.datetime | None
    late: bool
    state: str
    projects: str
    summary: str
    comment: str
    after_closing: bool = False  # the input arrived after the cluster closed its inputs, late or not
    joined_after_closing: bool = False  # the province joined the cycle after the inputs were closed
    to: str = ""  # the key of the cluster's plan, if an input arrived
    id: int | None = None  # the id of the input, if one arrived
    paper_id: int | None = None

    @property
    def in_time_but_closed(self) -> bool:
        """Whether the input met its deadline but is an addendum, because the cluster closed early."""
        return self.after_closing and not self.late


def latest_valid_decision(decisions: Sequence[DecisionView], bodies: Collection[str]) -> DecisionView | None:
    """Return the latest decision of any of these bodies that was neither corrected nor withdrawn."""
    return next((decision for decision in reversed(decisions) if decision.stands and decision.body in bodies), None)


def editions_of(session: Session, document: Document) -> tuple[EditionView, ...]:
    """Return the editions, newest first."""
    editions = EDITIONS.of(session, document.id)[::-1]
    files = FILES.of(session, document.id)
    numbers = {edition.id: edition.number for edition in editions}
    verdicts = verdicts_by_edition(session, document, editions)

    def missing_in(edition: Edition) -> tuple[FileRole, ...]:
        edition_files = (file for file in files if file.edition_id in {edition.id, None})
        absent = find_missing_roles(
            required_package_roles(session, document), edition_files, find_substituted_roles(session, files)
        )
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
            files=tuple(_file_view(file, numbers) for file in files if file.edition_id == edition.id),
            find_missing=cache(partial(missing_in, edition)),
            rival_books=multiple_book_names(file for file in files if file.edition_id == edition.id),
        )
        for edition in editions
    )


def files_of_plan(session: Session, document: Document) -> tuple[FileView, ...]:
    """Return the files attached to the plan as a whole, with the superseded files last."""
    files = plan_level_files(session, document)
    until = sealed_until(session, document) if files else None
    return tuple(
        replace(
            _file_view(file, {}), went_out=until is not None and file.uploaded_at <= until, superseded_by=successors
        )
        for file, successors in with_successors(files)
    )


def decisions_of(session: Session, document: Document) -> tuple[DecisionView, ...]:
    """Return the decisions on a plan, oldest first."""
    decisions = DECISIONS.of(session, document.id)
    has_skips = any(decision.outcome == DecisionOutcome.SKIPPED for decision in decisions)
    return decision_views(decisions, skips_of_plan(session, document) if has_skips else ())


def decision_views(
    decisions: Sequence[Decision], skips: tuple[SkippedDecisionView, ...] = ()
) -> tuple[DecisionView, ...]:
    """Build the views of decisions, including skipped ones.

    `decisions` must contain every version of each decision, so that replaced versions are recognised.
    """
    replaced_ids = {row.corrects for row in decisions}
    return tuple(
        DecisionView(
            body=row.body,
            subject=row.subject,
            outcome=row.outcome,
            edition=row.edition_number,
            hash=row.edition_hash,
            comment=row.comment,
            meeting_no=row.meeting_no,
            meeting_date=row.meeting_date,
            actor=row.actor,
            capacity=row.capacity,
            at=row.at,
            skipped_step=skip_of_decision(row, skips),
            id=row.id,
            word=row.word,
            remarks=tuple(split_stored_points(row.remarks)),
            correction=row.correction,
            is_replaced=row.id in replaced_ids,
            fix_by=row.fix_by,
            task_id=row.task_id,
            paper_id=row.paper_id,
        )
        for row in decisions
    )


def sendings_of(session: Session, document: Document) -> tuple[SendingView, ...]:
    """Return the submissions of a plan's editions, oldest first."""
    submissions = SENDINGS.of(session, document.id)
    return tuple(
        SendingView(
            edition=row.edition_number,
            hash=row.edition_hash,
            element_id=row.element_id,
            missing=tuple(filter(None, row.missing.split(","))),
            reason=row.reason,
            actor=row.actor,
            capacity=row.capacity,
            at=row.at,
        )
        for row in submissions
    )


def current_return_view(session: Session, document: Document) -> ReturnView | None:
    """Return the decision that sent a plan back to its authors, or None if it is not currently returned."""
    decision = find_pending_return(session, document)
    if decision is None:
        return None
    remarks = tuple(remarks_of(session, decision))
    return ReturnView(
        body=decision.body,
        comment=decision.comment,
        edition=decision.edition_number,
        actor=decision.actor,
        capacity=decision.capacity,
        at=decision.at,
        remarks=remarks,
        is_rejection=decision.outcome == DecisionOutcome.REJECT,
        paper_id=decision.paper_id,
        decided_on=decision.meeting_date if decision.paper_id else None,
    )


@once_per_reading
def agencies_asked_for_data(session: Session, document: Document) -> tuple[OwedView, ...]:
    """Return the agencies that were asked for data, starting with those that have not answered."""
    data_returns = _DATA_RETURNS.of(session, document.id)
    views = [
        OwedView(
            unit=row.unit,
            name=row.name,
            returned_at=row.returned_at,
            summary=row.summary,
            needs=row.needs,
            source=row.source,
            paper_id=row.paper_id,
        )
        for row in data_returns
    ]
    return tuple(sorted(views, key=lambda view: (view.returned_at is not None, name_order(view.name))))


@once_per_reading
def inputs_to(session: Session, document: Document) -> tuple[InputView, ...]:
    """Return the inputs to a cluster plan.

    A member province that sent nothing gets an entry whose `received_at` is None.
    """
    cluster = session.get(CycleUnit, (document.cycle_id, document.unit))
    closed_at = document.inputs_closed_at
    assert cluster is not None
    members = session.execute(
        select(CycleUnit, Document.opened_at)
        .outerjoin(Document, (Document.cycle_id == CycleUnit.cycle_id) & (Document.unit == CycleUnit.unit))
        .where(CycleUnit.cycle_id == document.cycle_id, CycleUnit.cluster == document.unit)
        .order_by(CycleUnit.unit)
    ).all()
    inputs_by_province: dict[str, list[ClusterInput]] = {}
    for row in _INPUTS.of(session, document.id):
        inputs_by_province.setdefault(row.province, []).append(row)
    views: list[InputView] = []
    external = external_members(session, session.get_one(Cycle, document.cycle_id), document)
    for member, opened_at in (*((row[0], row[1]) for row in members), *((province, None) for province in external)):
        member_inputs: Sequence[ClusterInput] = inputs_by_province.get(member.unit, ())
        joined_after_closing = (
            # `joining` is the order in which units were added to the cycle.
            closed_at is not None and member.joining > cluster.joining and (opened_at is None or opened_at > closed_at)
        )
        views += [
            InputView(
                province=member.unit,
                name=member.name,
                received_at=row.received_at,
                late=row.late,
                state=row.state,
                projects=row.projects,
                summary=row.summary,
                comment=row.comment,
                after_closing=(
                    closed_at is not None and row.state != InputState.RECEIVED and row.received_at >= closed_at
                ),
                joined_after_closing=joined_after_closing,
                to=document.plan_key,
                id=row.id,
                paper_id=row.paper_id,
            )
            for row in member_inputs
        ]
        if not member_inputs and (member in external or member.feeds(cluster)):
            views.append(
                InputView(
                    province=member.unit,
                    name=member.name,
                    received_at=None,
                    late=False,
                    state="",
                    projects="",
                    summary="",
                    comment="",
                    joined_after_closing=joined_after_closing,
                )
            )
    return tuple(views)


def input_from(session: Session, province: Document) -> InputView | None:
    """Return a province's first input to its cluster, or None if it has no cluster in the cycle."""
    member = session.get(CycleUnit, (province.cycle_id, province.unit))
    if member is None or member.cluster is None:
        return None
    cluster = find_document(session, plan_key(session.get_one(Cycle, province.cycle_id).code, member.cluster))
    inputs = inputs_to(session, cluster) if cluster is not None else ()
    return next((row for row in inputs if row.province == province.unit), None)


def inputs_carried_over_to(session: Session, document: Document) -> tuple[InputView, ...]:
    """Return the inputs that a cluster's earlier plans carried over, back to the last announced plan."""
    current_cycle = session.get_one(Cycle, document.cycle_id)
    family = reversed(plans_of_family(session, document.unit, current_cycle.kind))
    earlier = [plan for plan, cycle in family if cycle.fiscal_year < current_cycle.fiscal_year]
    inputs = _INPUTS.of_each(session, [plan.id for plan in (document, *earlier[:_YEARS_BACK])])
    carried_over: list[InputView] = []
    for plan in earlier[:_YEARS_BACK]:
        if any(row.state == InputState.CARRIED_OVER for row in inputs[plan.id]):
            carried_over += [row for row in inputs_to(session, plan) if row.state == InputState.CARRIED_OVER]
        if plan.state == DocumentState.ANNOUNCED:
            break
    return tuple(carried_over)


def _file_view(file: PlanFile, edition_numbers: dict[int, int]) -> FileView:
    number = edition_numbers.get(file.edition_id) if file.edition_id is not None else None
    return FileView(
        name=file.name,
        sha256=file.sha256,
        uploaded_at=file.uploaded_at,
        id=file.id,
        role=file.role,
        media_type=file.media_type,
        size=file.size,
        uploaded_by=file.uploaded_by,
        edition=number,
        copied=file.copied,
        withheld=file.withheld,
    )
