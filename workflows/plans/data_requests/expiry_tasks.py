"""Gives each office one task for all its expired measures, and closes it when none is left.

A measure is a statistic that an office keeps current. It has expired when its next value is overdue.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import case, delete, select, update
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import Prepared
from saanphaen.workflows.core.calendar import BANGKOK, day_of
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.data.expiry import is_expired
from saanphaen.workflows.data.measures import owner_position
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.organization.assignees import DATA_UPDATE
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.plans.data_requests.answers import CellAnswer
from saanphaen.workflows.plans.data_requests.grid import MAX_ROWS, find_measures_outside_area, set_measures
from saanphaen.workflows.plans.data_requests.models import DataRequest, ExpiryState
from saanphaen.workflows.processes.bindings.binding import Binding
from saanphaen.workflows.processes.contracts import Action, Ground, Reason, single_task_contract

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

DELAY_AFTER_NO_ANSWER: Final = dt.timedelta(days=30)
DELAY_AFTER_NO_DATA: Final = dt.timedelta(days=180)
_DELAY_WHILE_REQUESTED: Final = dt.timedelta(days=7)
SUBJECT: Final = "ข้อมูลไม่เป็นปัจจุบัน"
_NOT_NEEDED: Final = "ไม่มีข้อมูลที่หน่วยงานต้องปรับปรุงแล้ว"

_STATE_APPLIES: Final = (
    (ExpiryState.expires_on == Measure.expires_on) & (ExpiryState.owner == Measure.owner) & ~Measure.reference_only
)
_IN_TASK: Final = ExpiryState.request_id.is_not(None)
_QUIET_UNTIL: Final = case(
    (_STATE_APPLIES & ~(_IN_TASK & ExpiryState.postponed_until.is_not(None)), ExpiryState.postponed_until),
    (_IN_TASK, ExpiryState.expires_on),
    (~Measure.reference_only, Measure.expires_on),
)
"""The last day on which a measure needs no action. It is NULL for reference data, and while it waits in a task."""
_NEXT_DUE_QUERY: Final = (
    select(_QUIET_UNTIL.label("day"), Measure.updated_at, Measure.catalogue, Measure.owner, ExpiryState.request_id)
    .outerjoin_from(Measure, ExpiryState)
    .where(_QUIET_UNTIL.is_not(None))
    .order_by(_QUIET_UNTIL)
    .limit(1)
)
UPDATE: Final = Action("data.update", "update_data")
_RECORD_VALUES_REASON: Final = Reason(
    Ground.RECORD,
    "This step records the new values. Without it, the expired ones would be requested again and again.",
    "ขั้นตอนนี้ใช้บันทึกค่าใหม่ หากไม่มี ระบบจะขอข้อมูลที่หมดอายุซ้ำไม่รู้จบ",
)
UPDATE_REQUEST: Final[Binding[DataRequest]] = Binding(
    single_task_contract(DATA_UPDATE, UPDATE, _RECORD_VALUES_REASON), DataRequest.instance_id
)
"""Starts and stops the process. The module `process` adds the effects of its action."""


class ExpiryTasks(ScheduledJob):
    """The scheduled job that opens, updates and closes these tasks."""

    next_due = Prepared(_NEXT_DUE_QUERY)

    @override
    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when a measure next needs action.

        Data that is already expired when it is imported is due at the time of the import.
        """
        row = self.next_due.row(session.connection(), {})
        if row is None:
            return None
        changed: dt.datetime = row["updated_at"]
        return max(dt.datetime.combine(row["day"] + dt.timedelta(days=1), dt.time(), BANGKOK), changed)

    def run(self, uow: UnitOfWork) -> int:
        """Bring the task of one office up to date."""
        due = _NEXT_DUE_QUERY.where(day_of(uow.now) > _QUIET_UNTIL)
        if (row := uow.session.execute(due).first()) is None:
            return 0
        request = uow.session.get_one(DataRequest, row.request_id) if row.request_id else None
        # an administrator has moved the process to another step
        if request is not None and request.closed_at is not None:
            release_measures(uow.session, request, day_of(uow.now))
        with uow.as_system():
            uow.deployments.lock()  # two workers must not both open a task
            _update_office(uow, row.catalogue, request.office if request else row.owner)
        uow.session.flush()
        return 1


def release_measures(session: Session, request: DataRequest, today: dt.date) -> None:
    """Detach the measures from a finished task, and postpone the next request for them."""
    states = update(ExpiryState).filter_by(request_id=request.id)
    session.execute(states.values(request_id=None, postponed_until=today + DELAY_AFTER_NO_ANSWER))


def remove_measures_from_tasks(session: Session, measure_ids: Sequence[int], today: dt.date) -> None:
    """Take measures out of their tasks because a plan requests them, so that no office is asked twice."""
    states = update(ExpiryState).where(_IN_TASK, ExpiryState.measure_id.in_(measure_ids))
    session.execute(states.values(postponed_until=today + _DELAY_WHILE_REQUESTED))


def return_measures_to_tasks(session: Session, measure_ids: Sequence[int], removed_on: dt.date) -> None:
    """Ask for measures again after the plan's request for them was taken back."""
    states = update(ExpiryState).filter_by(postponed_until=removed_on + _DELAY_WHILE_REQUESTED)
    session.execute(states.where(ExpiryState.measure_id.in_(measure_ids)).values(postponed_until=None))


def postpone_answered(session: Session, answers: Mapping[Measure, Sequence[CellAnswer | None]], today: dt.date) -> None:
    """Do not ask again at once for measures that are still expired after an answer. None is an empty cell.

    The next request waits for the earliest date that the office gave. Without a date, it waits 180 days if every cell
    was answered, and otherwise 30 days.
    """
    for measure, cells in answers.items():
        if any(cells) and is_expired(measure, today):
            dates = [cell.expected_on for cell in cells if cell and cell.expected_on]
            until = min(dates, default=today + (DELAY_AFTER_NO_DATA if all(cells) else DELAY_AFTER_NO_ANSWER))
            _ensure_expiry_state(session, measure).postponed_until = until


def _ensure_expiry_state(session: Session, measure: Measure) -> ExpiryState:
    state = session.get(ExpiryState, measure.id) or ExpiryState(measure_id=measure.id)
    state.owner = measure.owner
    state.expires_on = measure.expires_on
    session.add(state)
    return state


def _update_office(uow: UnitOfWork, catalogue: str, office: str) -> None:
    """Open, update or close an office's task so that it covers the office's expired measures."""
    session = uow.session
    today = day_of(uow.now)
    request = _open_request(uow, catalogue, office)
    if request is not None:
        session.execute(delete(ExpiryState).filter_by(request_id=request.id, postponed_until=None))
        session.execute(update(ExpiryState).filter_by(request_id=request.id).values(request_id=None))
    measures = _select_measures_to_request(session, catalogue, office, today)
    if not measures:
        if request is not None:
            request.closed_at = uow.now
            UPDATE_REQUEST.stop(uow, request, _NOT_NEEDED)
        return
    request = request or DataRequest(catalogue=catalogue, office=office, created_at=uow.now)
    set_measures(session, request, measures, today)
    session.add(request)
    session.flush()
    for measure in measures:
        state = _ensure_expiry_state(session, measure)
        state.request_id = request.id
        state.postponed_until = None
    if request.instance_id is None:
        _start_update_process(uow, request, owner_position(session, measures[0]))


def _open_request(uow: UnitOfWork, catalogue: str, office: str) -> DataRequest | None:
    """Return the office's open request with its task locked, so that nobody answers it while it changes."""
    query = select(DataRequest).filter_by(catalogue=catalogue, office=office, plan_key=None, closed_at=None)
    request = uow.session.scalar(query)
    if request is None:
        return None
    uow.instances.hold(request.instance_id or "")
    uow.session.refresh(request)
    if request.closed_at is None and UPDATE_REQUEST.is_running(uow, request):
        return request
    request.closed_at = uow.now
    release_measures(uow.session, request, day_of(uow.now))
    return None


def _select_measures_to_request(session: Session, catalogue: str, office: str, today: dt.date) -> list[Measure]:
    """Return the office's expired measures, and postpone those that a plan's open request already covers."""
    plan_requests = select(DataRequest.measure_ids).filter_by(catalogue=catalogue, closed_at=None)
    plan_requests = plan_requests.where(DataRequest.plan_key.is_not(None), DataRequest.task_id.is_not(None))
    requested_ids = {measure_id for ids in session.scalars(plan_requests) for measure_id in ids}
    due = select(Measure).filter_by(catalogue=catalogue, owner=office).outerjoin(ExpiryState)
    measures: list[Measure] = []
    expired = session.scalars(due.where(~_IN_TASK, today > _QUIET_UNTIL).order_by(Measure.id)).all()
    other_area_ids = find_measures_outside_area(session, catalogue, expired)
    for measure in expired:
        if measure.id in other_area_ids:
            _ensure_expiry_state(session, measure).postponed_until = today + DELAY_AFTER_NO_ANSWER
        elif measure.id in requested_ids or len(measures) == MAX_ROWS:
            _ensure_expiry_state(session, measure).postponed_until = today + _DELAY_WHILE_REQUESTED
        else:
            measures.append(measure)
    return measures


def _start_update_process(uow: UnitOfWork, request: DataRequest, position: str) -> None:
    """Start the update process for the position, or for the planner if the position is vacant."""
    if not filter_filled_positions(uow.session, [position], uow.now):
        position = planner_of(request.catalogue)
    # `whose` names the office that the process concerns.
    UPDATE_REQUEST.start(
        uow, request, request.catalogue, SUBJECT, {"position": position}, displayed_unit=request.office
    )
