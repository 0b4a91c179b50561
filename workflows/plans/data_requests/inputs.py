"""What others owe a plan: data of the agencies, and the member provinces' input to the cluster plan."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Final

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.form_values import as_day, mapping, text
from workflows.organization.geography import provinces
from workflows.organization.structure.installation_scope import adopted_on, is_external, served_at
from workflows.organization.units import members_at
from workflows.plans.editions.lifecycle import find_document, get_edition
from workflows.plans.errors import PlanNotFound
from workflows.plans.handover.seal_on_send import sent_last
from workflows.plans.models import ClusterInput, Cycle, CycleUnit, DataReturn, Document, PaperRecord, Step
from workflows.plans.schedule.cycles import due_row, units_of
from workflows.plans.states import FINAL_STATES, DocumentState, InputState
from workflows.plans.tracking.decision_notifications import tell_input, tell_inputs_closed

ACCEPT: Final = "accept"
"""The outcome by which a late input is taken into the edition at work."""
ADDENDUM_MESSAGE: Final = "cluster-addendum"


def ask_for_data(session: Session, document: Document, agencies: Sequence[Mapping[str, str]]) -> None:
    """Write down who is asked for data, so that who has not answered can be named; asked again, who is it now."""
    known = {row.unit: row for row in session.scalars(select(DataReturn).where(DataReturn.document_id == document.id))}
    asked = {agency["unit"] for agency in agencies}
    for unit, row in known.items():
        if unit not in asked and row.returned_at is None:
            session.delete(row)
    session.add_all(
        DataReturn(
            document_id=document.id, unit=agency["unit"], role=agency["role"], name=agency["name"],
            summary="", needs="", source="",
        )
        for agency in agencies
        if agency["unit"] not in known
    )  # fmt: skip
    session.flush()


def keep_return(
    session: Session, document: Document, unit: str, returned: object, *, actor: Actor, now: dt.datetime
) -> None:
    """Keep what an agency sent.

    Raises:
        PlanNotFound: The agency was not asked.
    """
    row = session.scalar(select(DataReturn).where(DataReturn.document_id == document.id, DataReturn.unit == unit))
    if row is None:
        raise PlanNotFound(f"Expected an agency that was asked for data, but {unit} was not.", unit=unit)
    values = mapping(returned)
    row.summary = text(values, "summary")
    row.needs = text(values, "needs")
    row.source = text(values, "source")
    row.returned_at = now
    row.returned_by = actor.id
    session.flush()


def members_of(session: Session, cycle: Cycle, cluster: Document) -> list[dict[str, object]]:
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
        for code in sorted(members_at(session, cluster.unit, cycle.opened_at))
        if code not in planning
    ]


def external_cluster(session: Session, province: Document, now: dt.datetime) -> str | None:
    """Return the cluster of a province if it gets the province's input by letter."""
    home = session.get_one(CycleUnit, (province.cycle_id, province.unit)).cluster
    return home if home and is_external(session, home, now) and find_cluster(session, province) is None else None


def keep_external_input(
    session: Session, cluster: Document, paper: PaperRecord, given: Mapping[str, object]
) -> tuple[str, str, dict[str, object]] | None:
    """Store an external member's input. Returns the name, key and variables of the message for the cluster.

    A punctual letter from before adoption reached the cluster on paper. It is no addendum, and needs no message if
    the collection has closed here. Nor does a further letter, unless it is an addendum that needs a new task.
    """
    due = due_row(session, session.get_one(Cycle, cluster.cycle_id), "cluster_inputs", paper.sender)
    is_closed, key = takes_only_addenda(cluster), input_key(cluster.plan_key, paper.sender)
    is_late = due is not None and paper.dated > as_day(due.due)
    is_addendum = is_closed and (is_late or paper.dated >= adopted_on(session, cluster.unit, paper.entered_at))
    if is_addendum:
        needs_message = not _waiting_from(session, cluster, paper.sender)
    else:
        needs_message = not is_closed and not _inputs(session, cluster, ClusterInput.province == paper.sender)
    received = ClusterInput(
        document_id=cluster.id,
        province=paper.sender,
        projects=text(given, "projects"),
        summary=text(given, "summary"),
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
    told = {"unit": paper.sender, "name": name, "late": is_addendum, "key": key, "signed": is_signed(cluster)}
    message = (ADDENDUM_MESSAGE, cluster.plan_key) if is_addendum else ("cluster-input", key)
    return (*message, {"cluster_input": told})


def input_key(cluster_key: str, province: str) -> str:
    """Return the key by which a province's input finds the place that waits for it."""
    return f"{cluster_key}/{province}"


def submit_input(
    session: Session, cycle: Cycle, province: Document, given: object, *, actor: Actor, now: dt.datetime
) -> dict[str, object]:
    """Keep a province's input to its cluster plan; once the cluster has closed its inputs it is an addendum.

    It takes the place of what stood for its offers. What the cluster has had as offers makes no addendum.

    Raises:
        PlanNotFound: The province has no cluster in this cycle.
    """
    cluster, (due, done) = get_cluster(session, province), _due_and_done(session, cycle, province)
    had, values = _inputs(session, cluster, ClusterInput.province == province.unit), mapping(given)
    projects, summary = text(values, "projects"), text(values, "summary")
    if had and takes_only_addenda(cluster):
        further = _not_among(projects, [row.projects for row in had])
        if not further and not _not_among(summary, [row.summary for row in had]):
            return _told(session, cluster, province, opens_task=False)
        projects = further or projects
    opens_task = _opens_task(session, cluster, province)
    for row in had:
        if row.state == InputState.OFFERED:
            session.delete(row)
    late = due is not None and (done or now) > due
    _keep_input(session, cluster, province, projects=projects, summary=summary, late=late, actor=actor, now=now)
    return _told(session, cluster, province, opens_task=opens_task)


def keep_offered(
    session: Session, province: Document, *, projects: str, summary: str, actor: Actor, now: dt.datetime
) -> None:
    """Let all that a province offers before the closing be its input, until its task says that; nothing is none."""
    cluster = get_cluster(session, province)
    had = _inputs(session, cluster, ClusterInput.province == province.unit)
    if any(row.state != InputState.OFFERED for row in had):
        return
    for row in had:
        session.delete(row)
    if projects:
        late = _is_late(session, province, now)
        sent = _keep_input(
            session, cluster, province, projects=projects, summary=summary, late=late, actor=actor, now=now
        )
        sent.state = InputState.OFFERED


def add_addendum(
    session: Session, province: Document, *, projects: str, summary: str, actor: Actor, now: dt.datetime
) -> tuple[ClusterInput, dict[str, object] | None]:
    """Keep what a province offers to a cluster that takes only addenda.

    Returns it with the variables of the message that opens the cluster's task: None where that task is open already,
    and settles this too, or where nobody is there any more.
    """
    cluster, late = get_cluster(session, province), _is_late(session, province, now)
    opens_task = _opens_task(session, cluster, province)
    sent = _keep_input(session, cluster, province, projects=projects, summary=summary, late=late, actor=actor, now=now)
    return sent, {"cluster_input": _told(session, cluster, province, opens_task=True)} if opens_task else None


def find_cluster(session: Session, province: Document) -> Document | None:
    """Return the plan of a province's cluster in the same cycle."""
    home = session.get(CycleUnit, (province.cycle_id, province.unit))
    if home is None or not home.cluster:
        return None
    return find_document(session, f"{province.plan_key.partition('/')[0]}/{home.cluster}")


def get_cluster(session: Session, province: Document) -> Document:
    """Return the same; raises PlanNotFound where there is none."""
    if (cluster := find_cluster(session, province)) is None:
        raise PlanNotFound(f"Expected a cluster for {province.unit} in this cycle, but there is none.")
    return cluster


def takes_only_addenda(cluster: Document) -> bool:
    """Tell whether a cluster has closed its inputs, or its plan has come to its end."""
    return cluster.inputs_closed_at is not None or cluster.state in FINAL_STATES


def _waiting_from(session: Session, cluster: Document, province: str) -> Sequence[ClusterInput]:
    """Return the late inputs of a province that are not settled; one task settles them all."""
    return _inputs(session, cluster, (ClusterInput.province == province) & (ClusterInput.state == InputState.ADDENDUM))


def _opens_task(session: Session, cluster: Document, province: Document) -> bool:
    """Tell whether what a province sends now needs a task of the cluster, which has none for it."""
    settles = cluster.inputs_closed_at is not None and cluster.state not in FINAL_STATES
    return settles and not _waiting_from(session, cluster, province.unit)


def _not_among(typed: str, earlier: Sequence[str]) -> str:
    """Return the lines of a text that none of some earlier ones has."""
    known = {"", *(" ".join(line.split()) for one in earlier for line in one.splitlines())}
    return "\n".join(line for line in typed.splitlines() if " ".join(line.split()) not in known)


def _keep_input(
    session: Session, cluster: Document, province: Document, *, projects: str, summary: str, late: bool, actor: Actor,
    now: dt.datetime,
) -> ClusterInput:  # fmt: skip
    sent = ClusterInput(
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
    session.add(sent)
    session.flush()
    if cluster.state in FINAL_STATES:  # nobody is there any more to settle it
        _settle(session, cluster, [sent], InputState.CARRIED_OVER, now=now)
    return sent


def _told(session: Session, cluster: Document, province: Document, *, opens_task: bool) -> dict[str, object]:
    """Return what the processes learn of an input; by `late` the province's sends the message of an addendum."""
    name, key = (
        session.get_one(CycleUnit, (province.cycle_id, province.unit)).name,
        input_key(cluster.plan_key, province.unit),
    )
    return {"unit": province.unit, "name": name, "late": opens_task, "key": key, "signed": is_signed(cluster)}


def _is_late(session: Session, province: Document, now: dt.datetime) -> bool:
    due, _done = _due_and_done(session, session.get_one(Cycle, province.cycle_id), province)
    return due is not None and now > due


def _due_and_done(session: Session, cycle: Cycle, province: Document) -> tuple[dt.datetime | None, dt.datetime | None]:
    """Return a province's own date, as its task and its page tell it, and when that task was done."""
    tasks = select(Step).where(Step.document_id == province.id, Step.due_step == "cluster_inputs")
    task = session.scalar(tasks.order_by(Step.id.desc()).limit(1))
    if task is not None and task.due is not None:
        return task.due, task.done_at
    due = due_row(session, cycle, "cluster_inputs", province.unit)
    return (due.due if due is not None else None), None


def read_cut_off(session: Session, cycle: Cycle, cluster: Document, *, now: dt.datetime) -> dict[str, object]:
    """Return the cut-off as it stands, and whether it has passed."""
    due = due_row(session, cycle, "cluster_inputs", cluster.unit)
    if due is None:
        return {"at": now, "passed": True}
    return {"at": due.due, "passed": now >= due.due}


def close_inputs(session: Session, cycle: Cycle, cluster: Document, *, now: dt.datetime) -> dict[str, object]:
    """Close the intake of a cluster: what came, and which member provinces are missing, by name."""
    cluster.inputs_closed_at = now
    session.flush()
    for offered in _inputs(session, cluster, ClusterInput.state == InputState.OFFERED):
        offered.state = InputState.RECEIVED
    names = {unit.unit: unit.name for unit in _member_units(session, cycle, cluster)}
    rows = session.scalars(
        select(ClusterInput).where(ClusterInput.document_id == cluster.id).order_by(ClusterInput.id)
    ).all()
    missing = missing_of(session, cycle, cluster)
    tell_inputs_closed(session, cluster, [unit.unit for unit in missing], now=now)
    return {
        "inputs": [{"province": names.get(row.province, row.province), "projects": row.projects} for row in rows],
        "missing": [{"unit": unit.unit, "name": unit.name} for unit in missing],
    }


def missing_of(session: Session, cycle: Cycle, cluster: Document) -> list[CycleUnit]:
    """Return the member provinces whose input a cluster does not have."""
    came = set(session.scalars(select(ClusterInput.province).where(ClusterInput.document_id == cluster.id)))
    return [unit for unit in _member_units(session, cycle, cluster) if unit.unit not in came]


def is_signed(cluster: Document) -> bool:
    """Tell whether a cluster's edition takes nothing in any more; one that a body has sent back does again."""
    return cluster.state not in (DocumentState.PLANNED, DocumentState.DRAFTING, DocumentState.RETURNED)


def settle_addendum(session: Session, cluster: Document, addendum: object, *, now: dt.datetime) -> None:
    """Take a late input into this edition, or keep it for an addendum or the next; once it is signed, only that."""
    session.flush()
    session.refresh(cluster, with_for_update=True)  # what is being added to the addendum is settled with it
    values = mapping(addendum)
    taken = values.get("outcome") == ACCEPT and not is_signed(cluster)
    waiting = _waiting_from(session, cluster, text(values, "province"))
    for row in waiting:
        row.comment = text(values, "comment")
    _settle(session, cluster, waiting, InputState.ACCEPTED if taken else InputState.CARRIED_OVER, now=now)


def keep_what_came_after(session: Session, cluster: Document, *, now: dt.datetime) -> None:
    """Keep for later what was to be taken in, but came when the files of the signed edition were sealed already."""
    number = sent_last(session, cluster)
    sealed_at = get_edition(session, cluster, number).sealed_at if number is not None else None
    if sealed_at is None:
        return
    after = (ClusterInput.state == InputState.ACCEPTED) & (ClusterInput.received_at > sealed_at)
    missed = _inputs(session, cluster, after)
    for row in missed:
        row.comment = ""  # it said why it was to be taken in
    _settle(session, cluster, missed, InputState.CARRIED_OVER, now=now)


def carry_over_the_rest(session: Session, cluster: Document, *, now: dt.datetime) -> None:
    """When a plan has come to its end, the inputs that are in no announced edition belong to the next one."""
    left = ClusterInput.state != InputState.CARRIED_OVER
    if cluster.state == DocumentState.ANNOUNCED:
        keep_what_came_after(session, cluster, now=now)
        left = ClusterInput.state == InputState.ADDENDUM
    _settle(session, cluster, _inputs(session, cluster, left), InputState.CARRIED_OVER, now=now)


def _inputs(session: Session, cluster: Document, which: ColumnElement[bool]) -> Sequence[ClusterInput]:
    return session.scalars(select(ClusterInput).where(ClusterInput.document_id == cluster.id, which)).all()


def _settle(
    session: Session, cluster: Document, inputs: Sequence[ClusterInput], state: InputState, *, now: dt.datetime
) -> None:
    for row in inputs:
        row.state = state
        tell_input(session, cluster, row, now=now)
    session.flush()


def _member_units(session: Session, cycle: Cycle, cluster: Document) -> list[CycleUnit]:
    home = session.get(CycleUnit, (cycle.id, cluster.unit))
    return [unit for unit in units_of(session, cycle) if unit.feeds(home)] + external_members(session, cycle, cluster)
