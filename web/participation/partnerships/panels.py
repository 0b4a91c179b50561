"""Shows partnerships on their tasks and on a budget project's page."""

from __future__ import annotations

from sqlalchemy import select

from saanphaen.engine import Task
from saanphaen.web.budget.layout import YearFrame
from saanphaen.web.budget.project_sections import ProjectSection, add_project_section
from saanphaen.web.core.composition import Reading, current_access, present_user
from saanphaen.web.core.pagination import PAGE_SIZE
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess
from saanphaen.workflows.participation.partnerships import offers, queries
from saanphaen.workflows.participation.partnerships.models import Offer, PartnershipEvent
from saanphaen.workflows.participation.partnerships.process import AGREEMENT
from saanphaen.workflows.participation.partnerships.states import State
from saanphaen.workflows.participation.partnerships.tasks import COMMITMENT


def install_panels(panels: Panels) -> None:
    """Register the partnership panel for task pages, and the section for budget projects."""
    panels.contribute(_slots, order=0, details=["documents"])
    add_project_section("partners", _project_section)


def _slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel for a task of an offer, a commitment or an agreement, if the user may read it."""
    session = read.session
    if offer := offers.OFFER.record_of_task(session, task):
        return _offer_slots(read, task, offer)
    commitment = COMMITMENT.record_of_task(session, task)
    partnership = commitment.partnership if commitment else AGREEMENT.record_of_task(session, task)
    if partnership is None:
        return None
    access = current_access(PlanningOfficeAccess)
    if not queries.may_read(partnership, access):
        return None
    context: dict[str, object] = {"partnership": partnership, "commitment": commitment, "remark": ""}
    action = None if task.ended_at else AGREEMENT.action_of(read, task) or COMMITMENT.action_of(read, task)
    context |= {"action": action.name if action else "", "access": access, "today": day_of(read.now)}
    context["is_offered"] = task.is_offered_to(present_user().actor.id, access.groups)
    if partnership.state == State.RETURNED:
        events = select(PartnershipEvent).filter_by(partnership_id=partnership.id)
        latest = session.scalar(events.order_by(PartnershipEvent.id.desc()).limit(1))
        context["remark"] = latest.detail if latest and latest.action == State.RETURNED else ""
    return Contribution("partnerships/slots/partnership.html", context)


def _offer_slots(read: Reading, task: Task, offer: Offer) -> Contribution | None:
    """Show an offer to the planners. The assignees of a custom step see it without the contact details."""
    access = current_access(PlanningOfficeAccess)
    is_planner = access.may_write(offer.unit)
    if not is_planner and not task.is_offered_to(present_user().actor.id, access.groups):
        return None
    may_accept = is_planner and not task.ended_at and offers.OFFER.action_of(read, task) == offers.REVIEW
    context = {"offer": offer, "contact": offer.contact if is_planner else "", "may_accept": may_accept}
    return Contribution("partnerships/slots/offer.html", context)


def _project_section(read: Reading, frame: YearFrame, project: YearProject) -> ProjectSection:
    condition = queries.in_signed_agreement(frame.year.unit, [project.uid])
    if not (totals := queries.totals_of(read.session, condition)):
        return ProjectSection()
    rows = read.session.scalars(queries.commitments_query(condition).limit(PAGE_SIZE)).all()
    return ProjectSection(facts={"totals": totals, "rows": rows, "today": day_of(read.now), "about": project.uid})
