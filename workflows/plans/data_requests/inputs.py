"""Records the inputs to a plan: data from agencies, and member provinces' input to a cluster plan.

A cluster closes its inputs at a cut-off date. A later input is an addendum, which the cluster settles by accepting it
or carrying it over. An offer is a single project that a province proposes. An external unit does not use this
installation, and its letters are entered as paper records.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Final

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, make_final
from saanphaen.workflows.core.form_values import as_day, mapping, text
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.organization.structure.installation_scope import adopted_on, is_external, served_at
from saanphaen.workflows.organization.units import cluster_members_at
from saanphaen.workflows.plans.editions.lifecycle import find_document, get_edition
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import ClusterInput, Cycle, CycleUnit, DataReturn, Document, PaperRecord, PlanStep
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due, units_of
from saanphaen.workflows.plans.states import FINAL_STATES, DocumentState, InputState
from saanphaen.workflows.plans.tracking.decision_notifications import (
    notify_input_result,
    notify_inputs_closed,
    withdraw_inputs_closed,
)
from saanphaen.workflows.processes.final_steps import Dependent, FinalReason, built_on

ACCEPT: Final = "accept"
"""The task outcome that accepts a late input into the current edition."""
ADDENDUM_MESSAGE: Final = "cluster-addendum"


def ask_for_data(session: Session, document: Document, agencies: Sequence[Mapping[str, str]]) -> None:
    """Record which agencies are asked for data, so that those that have not answered can be listed.

    A repeated call updates the list, but keeps the agencies that have already answered.
    """
    returns_by_unit = {
        row.unit: row for row in session.scalars(select(DataReturn).where(DataReturn.document_id == document.id))
    }
    requested_units = {agency["unit"] for agency in agencies}
    for unit, row in returns_by_unit.items():
        if unit not in requested_units and row.returned_at is None:
            session.delete(row)
    session.add_all(
        DataReturn(
            document_id=document.id,
            unit=agency["unit"],
            role=agency["role"],
            name=agency["name"],
            summary="",
            needs="",
            source="",
        )
        for agency in agencies
        if agency["unit"] not in returns_by_unit
    )
    session.flush()


def save_data_return(
    session: Session, document: Document, unit: str, returned: object, *, actor: Actor, now: dt.datetime
) -> None:
    """Store the data that an agency has submitted.

    Raises:
        PlanNotFound: The agency was not asked.
    """
    row = session.scalar(select(DataReturn).where(DataReturn.document_id == document.id, DataReturn.unit == unit))
    if row is None:
        raise PlanNotFound(f"Expected an agency that was asked for data, but {unit} was not.", unit=unit)
    if row.returned_at is not None:  # The earlier reply is overwritten.
        make_final(session, FinalReason.RECORDED)
    values = mapping(returned)
    row.summary = text(values, "summary")
    row.needs = text(values, "needs")
    row.source = text(values, "source")
    row.returned_at = now
    row.returned_by = actor.id
    session.flush()


def clear_data_return(session: Session, document: Document, unit: str) -> None:
    """Remove an agency's reply, so that it is awaited again."""
    row = session.scalars(select(DataReturn).filter_by(document_id=document.id, unit=unit)).one()
    row.summary = ""
    row.needs = ""
    row.source = ""
    row.returned_at = None
    row.returned_by = None


def list_member_provinces(session: Session, cycle: Cycle, cluster: Document) -> list[dict[str, object]]:
    """Return the member provinces of a cluster in this cycle, each with the key of its input."""
    return [
        {"unit": unit.unit, "name": unit.name, "input_key": input_key(cluster.plan_key, unit.unit)}
        for unit in _member_units(session, cycle, cluster)
    ]


def external_members(session: Session, cycle: Cycle, cluster: Document) -> list[CycleUnit]:
    """Return the member provinces that send their input by letter, as rows that are not stored.

    These are the members without a plan in the cycle, where the installation served only the cluster when its plan
    was opened.
    """
    if served_at(session, cluster.opened_at or cycle.opened_at) != cluster.unit:
        return []
    planning = {unit.unit for unit in units_of(session, cycle)}
    return [
        CycleUnit(unit=code, name=provinces()[code].name_th, cluster=cluster.unit, joining=0)
        for code in sorted(cluster_members_at(session, cluster.unit, cycle.opened_at))
        if code not in planning
    ]


def external_cluster(session: Session, province: Document, now: dt.datetime) -> str | None:
    """Return the cluster of a province if it gets the province's input by letter."""
    cluster_code = session.get_one(CycleUnit, (province.cycle_id, province.unit)).cluster
    return (
        cluster_code
        if cluster_code and is_external(session, cluster_code, now) and find_cluster(session, province) is None
        else None
    )


def save_external_input(
    session: Session, cluster: Document, paper: PaperRecord, form_values: Mapping[str, object]
) -> tuple[str, str, dict[str, object]] | None:
    """Store an external member's input, and return the name, key and variables of the cluster's message.

    A letter that is on time and dated before the cluster adopted the application reached the cluster on paper. It is
    not an addendum, and needs no message if the inputs are already closed. A further letter from the same province
    needs a message only if it is an addendum that needs a new task. If no message is needed, the result is None.
    """
    due = find_cycle_due(session, session.get_one(Cycle, cluster.cycle_id), "cluster_inputs", paper.sender)
    is_closed = takes_only_addenda(cluster)
    key = input_key(cluster.plan_key, paper.sender)
    is_late = due is not None and paper.dated > as_day(due.due)
    is_addendum = is_closed and (is_late or paper.dated >= adopted_on(session, cluster.unit, paper.entered_at))
    if is_addendum:
        needs_message = not _pending_addenda(session, cluster, paper.sender)
    else:
        needs_message = not is_closed and not _find_inputs(session, cluster, ClusterInput.province == paper.sender)
    received = ClusterInput(
        document_id=cluster.id,
        province=paper.sender,
        projects=text(form_values, "projects"),
        summary=text(form_values, "summary"),
        comment="",
        received_at=paper.entered_at,
        sent_by=paper.recorded_by,
        paper_id=paper.id,
        late=is_late,
        state=InputState.ADDENDUM if is_addendum else InputState.RECEIVED,
    )
    session.add(received)
    session.flush()
    if is_addendum and cluster.state in FINAL_STATES:
        _settle(session, cluster, [received], InputState.CARRIED_OVER, now=paper.entered_at)
        return None
    if not needs_message:
        return None
    name = provinces()[paper.sender].name_th
    input_variables = {
        "unit": paper.sender,
        "name": name,
        "late": is_addendum,
        "key": key,
        "signed": is_signed(cluster),
    }
    message = (ADDENDUM_MESSAGE, cluster.plan_key) if is_addendum else ("cluster-input", key)
    return (*message, {"cluster_input": input_variables})


def input_key(cluster_key: str, province: str) -> str:
    """Return the correlation key that routes a province's input to the step that waits for it."""
    return f"{cluster_key}/{province}"


def submit_input(
    session: Session, cycle: Cycle, province: Document, form_values: object, *, actor: Actor, now: dt.datetime
) -> dict[str, object]:
    """Store a province's input to its cluster plan, as an addendum if the cluster has closed its inputs.

    The input replaces the provisional input made from the province's offers. Content that the cluster has already
    received as offers does not create an addendum.

    Raises:
        PlanNotFound: The province has no cluster in this cycle.
    """
    cluster = get_cluster(session, province)
    due, done_at = _due_and_done(session, cycle, province)
    earlier_inputs = _find_inputs(session, cluster, ClusterInput.province == province.unit)
    values = mapping(form_values)
    projects = text(values, "projects")
    summary = text(values, "summary")
    if earlier_inputs and takes_only_addenda(cluster):
        new_projects = _new_lines(projects, [row.projects for row in earlier_inputs])
        if not new_projects and not _new_lines(summary, [row.summary for row in earlier_inputs]):
            return _input_variables(session, cluster, province, opens_task=False)
        projects = new_projects or projects
    opens_task = _needs_new_task(session, cluster, province)
    for row in earlier_inputs:
        if row.state == InputState.OFFERED:
            session.delete(row)
    late = due is not None and (done_at or now) > due
    _save_input(session, cluster, province, projects=projects, summary=summary, late=late, actor=actor, now=now)
    return _input_variables(session, cluster, province, opens_task=opens_task)


def save_offers_as_input(
    session: Session, province: Document, *, projects: str, summary: str, actor: Actor, now: dt.datetime
) -> None:
    """Store the offers that a province makes before the inputs close as its provisional input.

    An input that the province has submitted through its task takes precedence. Empty `projects` removes the provisional
    input.
    """
    cluster = get_cluster(session, province)
    earlier_inputs = _find_inputs(session, cluster, ClusterInput.province == province.unit)
    if any(row.state != InputState.OFFERED for row in earlier_inputs):
        return
    for row in earlier_inputs:
        session.delete(row)
    if projects:
        late = _is_late(session, province, now)
        cluster_input = _save_input(
            session, cluster, province, projects=projects, summary=summary, late=late, actor=actor, now=now
        )
        cluster_input.state = InputState.OFFERED


def add_addendum(
    session: Session, province: Document, *, projects: str, summary: str, actor: Actor, now: dt.datetime
) -> tuple[ClusterInput, dict[str, object] | None]:
    """Store a province's offers to a cluster that accepts only addenda.

    Return the input and the variables of the message that opens the cluster's task. The variables are None if that task
    is already open and will settle this input too, or if the cluster's plan has ended.
    """
    cluster = get_cluster(session, province)
    late = _is_late(session, province, now)
    opens_task = _needs_new_task(session, cluster, province)
    addendum = _save_input(
        session, cluster, province, projects=projects, summary=summary, late=late, actor=actor, now=now
    )
    if not opens_task:
        return addendum, None
    return addendum, {"cluster_input": _input_variables(session, cluster, province, opens_task=True)}


def find_cluster(session: Session, province: Document) -> Document | None:
    """Return the plan of a province's cluster in the same cycle."""
    cycle_unit = session.get(CycleUnit, (province.cycle_id, province.unit))
    if cycle_unit is None or not cycle_unit.cluster:
        return None
    return find_document(session, f"{province.plan_key.partition('/')[0]}/{cycle_unit.cluster}")


def get_cluster(session: Session, province: Document) -> Document:
    """Return the plan of a province's cluster in the same cycle, or raise `PlanNotFound`."""
    if (cluster := find_cluster(session, province)) is None:
        raise PlanNotFound(f"Expected a cluster for {province.unit} in this cycle, but there is none.")
    return cluster


def takes_only_addenda(cluster: Document) -> bool:
    """Return whether a cluster has closed its inputs or its plan has ended."""
    return cluster.inputs_closed_at is not None or cluster.state in FINAL_STATES


def _pending_addenda(session: Session, cluster: Document, province: str) -> Sequence[ClusterInput]:
    """Return the late inputs of a province that are not settled; one task settles them all."""
    return _find_inputs(
        session, cluster, (ClusterInput.province == province) & (ClusterInput.state == InputState.ADDENDUM)
    )


def _needs_new_task(session: Session, cluster: Document, province: Document) -> bool:
    """Return whether an input sent now would be an addendum for which the cluster has no open task."""
    accepts_addenda = cluster.inputs_closed_at is not None and cluster.state not in FINAL_STATES
    return accepts_addenda and not _pending_addenda(session, cluster, province.unit)


def _new_lines(typed: str, earlier: Sequence[str]) -> str:
    """Return the lines of a text that occur in none of the earlier texts."""
    known_lines = {"", *(" ".join(line.split()) for earlier_text in earlier for line in earlier_text.splitlines())}
    return "\n".join(line for line in typed.splitlines() if " ".join(line.split()) not in known_lines)


def _save_input(
    session: Session,
    cluster: Document,
    province: Document,
    *,
    projects: str,
    summary: str,
    late: bool,
    actor: Actor,
    now: dt.datetime,
) -> ClusterInput:
    cluster_input = ClusterInput(
        document_id=cluster.id,
        province=province.unit,
        projects=projects,
        summary=summary,
        received_at=now,
        sent_by=actor.id,
        late=late,
        state=InputState.RECEIVED if cluster.inputs_closed_at is None else InputState.ADDENDUM,
        comment="",
    )
    session.add(cluster_input)
    session.flush()
    if cluster.state in FINAL_STATES:  # The process has ended, so no task can settle the input.
        _settle(session, cluster, [cluster_input], InputState.CARRIED_OVER, now=now)
    return cluster_input


def _input_variables(session: Session, cluster: Document, province: Document, *, opens_task: bool) -> dict[str, object]:
    """Return the process variables that describe an input.

    If `late` is set, the province's process sends the addendum message.
    """
    name = session.get_one(CycleUnit, (province.cycle_id, province.unit)).name
    key = input_key(cluster.plan_key, province.unit)
    return {"unit": province.unit, "name": name, "late": opens_task, "key": key, "signed": is_signed(cluster)}


def _is_late(session: Session, province: Document, now: dt.datetime) -> bool:
    due, _done = _due_and_done(session, session.get_one(Cycle, province.cycle_id), province)
    return due is not None and now > due


def _due_and_done(session: Session, cycle: Cycle, province: Document) -> tuple[dt.datetime | None, dt.datetime | None]:
    """Return the due date shown on the province's input task and page, and when that task was completed."""
    tasks = select(PlanStep).where(PlanStep.document_id == province.id, PlanStep.due_step == "cluster_inputs")
    task = session.scalar(tasks.order_by(PlanStep.id.desc()).limit(1))
    if task is not None and task.due is not None:
        return task.due, task.done_at
    due = find_cycle_due(session, cycle, "cluster_inputs", province.unit)
    return (due.due if due is not None else None), None


def read_cut_off(session: Session, cycle: Cycle, cluster: Document, *, now: dt.datetime) -> dict[str, object]:
    """Return the current cut-off date and whether it has passed."""
    due = find_cycle_due(session, cycle, "cluster_inputs", cluster.unit)
    if due is None:
        return {"at": now, "passed": True}
    return {"at": due.due, "passed": now >= due.due}


def close_inputs(session: Session, cycle: Cycle, cluster: Document, *, now: dt.datetime) -> dict[str, object]:
    """Close a cluster's inputs, and return the received inputs and the provinces that sent none."""
    cluster.inputs_closed_at = now
    session.flush()
    for offered in _find_inputs(session, cluster, ClusterInput.state == InputState.OFFERED):
        offered.state = InputState.RECEIVED
        make_final(session, FinalReason.RECORDED)
    names = {unit.unit: unit.name for unit in _member_units(session, cycle, cluster)}
    rows = session.scalars(
        select(ClusterInput).where(ClusterInput.document_id == cluster.id).order_by(ClusterInput.id)
    ).all()
    missing = members_without_input(session, cycle, cluster)
    notify_inputs_closed(session, cluster, [unit.unit for unit in missing], now=now)
    return {
        "inputs": [{"province": names.get(row.province, row.province), "projects": row.projects} for row in rows],
        "missing": [{"unit": unit.unit, "name": unit.name} for unit in missing],
    }


def reopen_inputs(session: Session, cluster: Document, *, now: dt.datetime) -> None:
    """Undo the closing of a cluster's inputs, or raise `TaskFollowed` if a late input has arrived since."""
    session.refresh(cluster, with_for_update=True)
    if _find_inputs(session, cluster, ClusterInput.state == InputState.ADDENDUM):
        raise built_on(Dependent.RECORD)
    cluster.inputs_closed_at = None
    missing = members_without_input(session, session.get_one(Cycle, cluster.cycle_id), cluster)
    withdraw_inputs_closed(session, cluster, [member.unit for member in missing], now=now)


def members_without_input(session: Session, cycle: Cycle, cluster: Document) -> list[CycleUnit]:
    """Return the member provinces whose input a cluster does not have."""
    received_from = set(session.scalars(select(ClusterInput.province).where(ClusterInput.document_id == cluster.id)))
    return [unit for unit in _member_units(session, cycle, cluster) if unit.unit not in received_from]


def is_signed(cluster: Document) -> bool:
    """Return whether a cluster's edition can no longer accept inputs. A returned edition can again."""
    return cluster.state not in (DocumentState.PLANNED, DocumentState.DRAFTING, DocumentState.RETURNED)


def settle_addendum(session: Session, cluster: Document, addendum: object, *, now: dt.datetime) -> None:
    """Accept a late input into this edition, or carry it over to an addendum or the next edition.

    Once the edition is signed, the input can only be carried over.
    """
    session.flush()
    # The lock ensures that a concurrent addition to the addendum is settled too.
    session.refresh(cluster, with_for_update=True)
    values = mapping(addendum)
    is_accepted = values.get("outcome") == ACCEPT and not is_signed(cluster)
    waiting = _pending_addenda(session, cluster, text(values, "province"))
    for row in waiting:
        row.comment = text(values, "comment")
    _settle(session, cluster, waiting, InputState.ACCEPTED if is_accepted else InputState.CARRIED_OVER, now=now)


def carry_over_inputs_after_sealing(session: Session, cluster: Document, *, now: dt.datetime) -> None:
    """Carry over the accepted inputs that arrived after the signed edition became read-only."""
    number = last_submitted_number(session, cluster)
    sealed_at = get_edition(session, cluster, number).sealed_at if number is not None else None
    if sealed_at is None:
        return
    after = (ClusterInput.state == InputState.ACCEPTED) & (ClusterInput.received_at > sealed_at)
    missed = _find_inputs(session, cluster, after)
    for row in missed:
        row.comment = ""  # The comment gave the reason for accepting the input.
    _settle(session, cluster, missed, InputState.CARRIED_OVER, now=now)


def carry_over_remaining_inputs(session: Session, cluster: Document, *, now: dt.datetime) -> None:
    """Carry over to the next plan the inputs of an ended plan that are in no announced edition."""
    remaining = ClusterInput.state != InputState.CARRIED_OVER
    if cluster.state == DocumentState.ANNOUNCED:
        carry_over_inputs_after_sealing(session, cluster, now=now)
        remaining = ClusterInput.state == InputState.ADDENDUM
    _settle(session, cluster, _find_inputs(session, cluster, remaining), InputState.CARRIED_OVER, now=now)


def _find_inputs(session: Session, cluster: Document, condition: ColumnElement[bool]) -> Sequence[ClusterInput]:
    return session.scalars(select(ClusterInput).where(ClusterInput.document_id == cluster.id, condition)).all()


def _settle(
    session: Session, cluster: Document, inputs: Sequence[ClusterInput], state: InputState, *, now: dt.datetime
) -> None:
    """Set the state of the inputs and send a notification for each."""
    for row in inputs:
        row.state = state
        notify_input_result(session, cluster, row, now=now)
    session.flush()


def _member_units(session: Session, cycle: Cycle, cluster: Document) -> list[CycleUnit]:
    cluster_unit = session.get(CycleUnit, (cycle.id, cluster.unit))
    cancelled = select(Document.unit).filter_by(cycle_id=cycle.id, state=DocumentState.CANCELLED)
    planning = select(CycleUnit).where(CycleUnit.cycle_id == cycle.id, CycleUnit.unit.not_in(cancelled))
    internal_members = [unit for unit in session.scalars(planning.order_by(CycleUnit.unit)) if unit.feeds(cluster_unit)]
    return internal_members + external_members(session, cycle, cluster)
