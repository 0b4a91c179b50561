"""Shows partnerships on their tasks and on a budget project's page."""

from __future__ import annotations

from sqlalchemy import select

from engine import Task
from web.budget.layout import YearFrame, add_project_section, current_access
from web.core.composition import Reading
from web.core.pagination import PAGE_SIZE
from web.core.panels import Panels
from web.core.task_slots import Contribution
from workflows.budget.models import YearProject
from workflows.calendar import day_of
from workflows.organization.doers import PARTNER_COMMITMENT, PARTNERSHIP, SUPPORT_OFFER
from workflows.partnerships import offers, queries
from workflows.partnerships.models import PartnershipEvent
from workflows.partnerships.states import State


def install_panels(panels: Panels) -> None:
    """Register the contributions."""
    panels.contribute(_slots, order=0)
    add_project_section("partnerships/_section.html", _section)


def _slots(read: Reading, task: Task) -> Contribution | None:
    session = read.session
    if task.process_id == SUPPORT_OFFER and (offer := offers.offer_of_instance(session, task.instance_id)):
        is_planner = current_access().may_write(offer.unit)
        return Contribution("partnerships/slots/offer.html", {"offer": offer}) if is_planner else None
    if task.process_id not in {PARTNERSHIP, PARTNER_COMMITMENT}:
        return None
    commitment, access = queries.commitment_of_instance(session, task.instance_id), current_access()
    partnership = commitment.partnership if commitment else queries.partnership_of_instance(session, task.instance_id)
    if partnership is None or not queries.may_read(partnership, access):
        return None
    context: dict[str, object] = {"partnership": partnership, "commitment": commitment}
    context |= {"access": access, "today": day_of(read.now)}
    if partnership.state == State.RETURNED:
        remarks = select(PartnershipEvent.detail).filter_by(partnership_id=partnership.id)
        context["remark"] = session.scalar(remarks.order_by(PartnershipEvent.id.desc()).limit(1))
    return Contribution("partnerships/slots/partnership.html", context)


def _section(read: Reading, frame: YearFrame, project: YearProject) -> dict[str, object] | None:
    wanted = queries.signed(frame.year.unit, [project.uid])
    if not (totals := queries.totals_of(read.session, wanted)):
        return None
    rows = read.session.scalars(queries.commitments(wanted).limit(PAGE_SIZE)).all()
    return {"totals": totals, "rows": rows, "today": day_of(read.now), "about": project.uid}
