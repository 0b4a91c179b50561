"""The panels of a province's data collection: which offices are asked, by when, and which have not replied."""

from __future__ import annotations

from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.consultation.organization_parties import KnownParties
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.queries.registers import agencies_asked_for_data
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due

_WORK_PLAN_STEP: Final = ("provincial-plan", "work_plan")
_CLOSE_COLLECTION_STEP: Final = ("provincial-plan", "close_collection")
_CALENDAR_STEP: Final = "data_returns"
# The national planning agency sets the dates of a cycle.
_SCHEDULING_POSITION: Final = "nesdc@TH"
_POLICY: Final = Authority(Directory())


def asked_offices_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that lists the offices to be asked for data, or warns that there are none."""
    if (task.process_id, task.element_id) != _WORK_PLAN_STEP or not task.business_key:
        return None
    document = find_document(read.session, task.business_key)
    if document is None:
        return None
    offices = KnownParties().owing_data(read.session, document.unit, read.now)
    names = sorted((party.name for party in offices), key=name_order)
    context = {
        "names": names,
        "unit": document.unit,
        "may_add": _POLICY.may_staff(read.session, f"governor@{document.unit}", current_user.actor, read.now),
    }
    if not names:
        title = str(_("Nobody will be asked for data"))
        return Contribution("plans/slots/asked.html", context, title)
    title = ngettext("%(num)d office will be asked for data", "%(num)d offices will be asked for data", len(names))
    return Contribution("plans/slots/asked.html", context, title)


def passed_deadline_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that says who can reschedule, if the offices' due date passed before they were asked."""
    if (task.process_id, task.element_id) not in {_WORK_PLAN_STEP, _CLOSE_COLLECTION_STEP} or task.ended_at is not None:
        return None
    document = find_document(read.session, task.business_key or "")
    if document is None:
        return None
    cycle = read.session.get_one(Cycle, document.cycle_id)
    is_asked = (task.process_id, task.element_id) == _CLOSE_COLLECTION_STEP
    row = find_cycle_due(read.session, cycle, _CALENDAR_STEP, document.unit)
    if row is None:
        return None
    due = read_calendar(read.session, areas_of(read.session, document.unit)).due_moment(day_of(row.due))
    due_now = task.due_at if is_asked else due
    if due_now is None or due_now >= (task.created_at if is_asked else read.now):
        return None
    context = {
        "due": due_now,
        "is_asked": is_asked,
        "who": directory().group_title(read.session, _SCHEDULING_POSITION),
        "address": url_for(
            "cycles.reschedule", code=cycle.code, step=_CALENDAR_STEP, unit=document.unit, _external=True
        ),
    }
    title = str(_("The date for the offices' data has passed"))
    return Contribution("plans/slots/passed_date.html", context, title)


def outstanding_offices_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that lists the offices that have not replied, in the task that closes the collection."""
    if (task.process_id, task.element_id) != _CLOSE_COLLECTION_STEP or task.ended_at is not None:
        return None
    document = find_document(read.session, task.business_key or "")
    if document is None or classify_reader(current_user.actor.capacity, document) is not Reader.OWN:
        return None
    names = sorted(
        (row.name for row in agencies_asked_for_data(read.session, document) if not row.returned_at), key=name_order
    )
    if not names:
        return None
    title = ngettext("%(num)d office still owes its data.", "%(num)d offices still owe their data.", len(names))
    return Contribution("plans/slots/owing.html", {"names": names}, title)
