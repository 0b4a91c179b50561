"""Queries for the planning data that a service account can read.

A service account (`Caller`) is another system's access to the API. The access rules of the web interface apply, limited
to the account's unit and the units below it. An account reads only sealed editions, which are the frozen versions of a
plan, and never the working copy that planners edit.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

from sqlalchemy import ColumnElement, Select, select, true
from sqlalchemy.orm import Session

from saanphaen.engine import InvalidArgument
from saanphaen.workflows.administration.service_accounts.authentication import Caller
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.core.places.geography import province_of, regions
from saanphaen.workflows.data.errors import MeasureNotFound
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.deadlines.overview.visibility import VisibleUnits, board_unit_of, find_visible_units
from saanphaen.workflows.deadlines.overview.worklist import WorkItem
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.plans.access.edition_access import (
    SPEAKER_NAME_READERS,
    classify_reader,
    find_readable_editions,
    may_read_file,
)
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.content.projects.project_search import SearchSource, get_search_scope
from saanphaen.workflows.plans.content.storage.sealing import editions_with_content
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Cycle, CycleUnit, Document, Edition, PlanFile
from saanphaen.workflows.plans.states import EditionState


def readable_plans_query(caller: Caller) -> Select[Document]:
    """Return the query for the account's plans, joined with their cycles."""
    is_plan_unit = (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit)
    query = select(Document).join(Cycle, Cycle.id == Document.cycle_id).join(CycleUnit, is_plan_unit)
    return query.where(_plan_visibility(caller).of_units())


def get_readable_plan(session: Session, caller: Caller, plan_id: int) -> Document:
    """Return a plan. Raise `PlanNotFound` both if it does not exist and if it belongs to another unit."""
    if (document := session.scalar(readable_plans_query(caller).where(Document.id == plan_id))) is None:
        raise PlanNotFound(f"This account can read no plan with the id {plan_id}.")
    return document


def readable_sealed_editions(
    session: Session, caller: Caller, document: Document
) -> dict[int, tuple[Edition, PlanFile | None]]:
    """Return the readable sealed editions of a visible plan by number, each with its content file if it has one."""
    reader = classify_reader(_equivalent_position(caller), document)
    # An account has no open tasks that give access to more editions, so the callback returns an empty tuple.
    edition_ids = find_readable_editions(session, document, reader, tuple).editions
    files = {
        edition.id: file
        for edition, file in editions_with_content(session, document)
        if may_read_file(reader, file.role, withheld=file.withheld)
    }
    sealed_query = (
        select(Edition).where(Edition.id.in_(edition_ids), Edition.state != EditionState.DRAFT).order_by(Edition.number)
    )
    return {edition.number: (edition, files.get(edition.id)) for edition in session.scalars(sealed_query)}


def searchable_editions(session: Session, caller: Caller, cycle: str) -> dict[str, SearchSource]:
    """Return the editions in which the account searches for projects."""
    return get_search_scope(session, _plan_visibility(caller), _equivalent_position(caller), cycle=cycle).sources


def readable_deadline_units(session: Session, caller: Caller, now: dt.datetime, unit: str = "") -> VisibleUnits:
    """Return the units whose deadlines the account reads, optionally only one of them with its offices."""
    if board_unit_of(unit) != unit:  # Filtering by office would reveal what `masked_deadline` hides.
        raise InvalidArgument("unit: Name a province or cluster. Its offices are included.")
    if _is_office(caller):
        return VisibleUnits((), frozenset({caller.unit} if unit in {"", board_unit_of(caller.unit)} else ()))
    return find_visible_units(session, _plan_visibility(caller), now).narrow_to(unit=unit)


def masked_deadline(caller: Caller, work_item: WorkItem) -> WorkItem:
    """Hide from a plan's partner which other office is asked for its opinion, by naming only the province.

    A partner is an organisation that contributes to the plan or is consulted on it.
    """
    if (work_item.process_id, work_item.element_id) != GIVE_OPINION_STEP or work_item.unit == caller.unit:
        return work_item
    # The business key is `cycle/unit`. Access depends on the plan's unit, not on the office that has the task.
    reader = classify_reader(
        _equivalent_position(caller), replace(work_item, unit=work_item.business_key.partition("/")[2])
    )
    # `home` is the province or cluster under which the office's work is counted.
    return work_item if reader in SPEAKER_NAME_READERS else replace(work_item, unit=work_item.home)


def budget_access(caller: Caller) -> BudgetAccess:
    """Return which ledgers the account reads. An office reads only the projects that it owns."""
    return BudgetAccess(frozenset({_equivalent_position(caller)}))


def readable_measures_condition(caller: Caller) -> ColumnElement[bool]:
    """Return the SQL condition for the measures that the account can read.

    As in the web interface, a cluster cannot read a province's catalogue.
    """
    is_visible = true() if caller.is_national else (Measure.catalogue == caller.unit) | (Measure.owner == caller.unit)
    return is_visible & Measure.archived_at.is_(None)


def get_readable_measure(session: Session, caller: Caller, measure_id: int) -> Measure:
    """Return a measure, or raise `MeasureNotFound`."""
    if (
        measure := session.scalar(select(Measure).where(readable_measures_condition(caller), Measure.id == measure_id))
    ) is None:
        raise MeasureNotFound(f"This account can read no measure with the id {measure_id}.", measure_id=measure_id)
    return measure


def _is_office(caller: Caller) -> bool:
    """Return whether the account belongs to an office within a province."""
    return province_of(caller.unit) not in {None, caller.unit}


def _plan_visibility(caller: Caller) -> Visibility:
    # `upward=False` hides the plan of the province's cluster. `seat` is the office whose invitations give access.
    # No invitation names an account, so a consultation never opens another unit's plan to it.
    return Visibility(caller.unit, upward=False, seat=caller.actor.id)


def _equivalent_position(caller: Caller) -> str:
    """Return a position that the reading rules treat like the account. It is never used to act."""
    if caller.is_national or caller.unit in regions():
        return group("nesdc", caller.unit)
    return group("agency" if _is_office(caller) else "service", caller.unit)
