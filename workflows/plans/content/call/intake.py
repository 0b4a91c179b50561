"""Creates the intake, the separate working copy in which projects are drafted before they are proposed.

The intake is a `Document`, so the project editor and the list import work on it. It never starts, and its cycle has no
units, which keeps it out of plan lists, totals, search and public pages.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import Actor, UnitOfWork
from saanphaen.workflows.plans.content.objects.kinds import Guideline, Indicator, Issue, Programme, Target
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, get_writable_plan
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.schedule.cycles import find_cycle
from saanphaen.workflows.plans.states import INTAKE_KIND, CycleState, DocumentState, ReviewStage, intake_key

_LINK_TARGETS: Final = (Target, Issue, Guideline, Programme, Indicator)


def find_intake(session: Session, plan: Document) -> Document | None:
    """Return a plan's intake, or None if nobody has opened it."""
    return find_document(session, intake_key(plan.plan_key)) if plan.can_call_for_projects else None


def get_calling_plan(uow: UnitOfWork, plan_key: str, *, lock: bool = False, actor: Actor | None = None) -> Document:
    """Return a plan as `get_writable_plan` does. Raise `PlanNotFound` if its kind has no call for projects."""
    plan = get_writable_plan(uow, plan_key, lock=lock, actor=actor)
    if not plan.can_call_for_projects:
        raise PlanNotFound(f"Expected a provincial development plan, but got {plan_key}.", plan=plan_key)
    return plan


def open_intake(uow: UnitOfWork, plan_key: str) -> Document:
    """Lock a plan for one of its writers and return its intake, which is created if necessary."""
    plan = get_calling_plan(uow, plan_key, lock=True)
    cycle = _intake_cycle(uow, plan)
    if intake := find_intake(uow.session, plan):
        return intake
    intake = Document(
        cycle_id=cycle.id,
        unit=plan.unit,
        level=plan.level,
        plan_key=intake_key(plan_key),
        title=plan.title,
        state=DocumentState.PLANNED,
        review_stage=ReviewStage.AWAITED,
        bundle=0,
    )
    uow.session.add(intake)
    uow.session.flush()
    _mirror(uow, intake, get_working_content(uow.session, plan))
    return intake


def follow_structure(uow: UnitOfWork, plan: WorkingCopy) -> None:
    """Update the intake, if there is one, after the plan's issues or other link targets have changed."""
    if intake := find_intake(uow.session, plan.document):
        _mirror(uow, intake, plan.content())


def _mirror(uow: UnitOfWork, intake: Document, plan: Content) -> None:
    """Give the intake the names of everything to which a project can link, under the plan's own uids."""
    uow.session.refresh(intake, with_for_update=True)
    targets = {item.uid: item for item in plan.non_project_objects if isinstance(item.body, _LINK_TARGETS)}
    with uow.as_system():
        copy = WorkingCopy(uow, intake)
        copy.is_structure_locked = False
        copy.is_import = True
        mirrored = {item.uid: item.parent for item in copy.content().non_project_objects}
        has_moved = list(mirrored.items()) != [(uid, target.parent) for uid, target in targets.items()]
        for uid, target in targets.items():
            body = type(target.body)(name=target.body.name)
            if uid not in mirrored:
                copy.add(Item(uid=uid, body=body, parent=target.parent))
                continue
            copy.change(uid, body)
            if has_moved:
                copy.move(uid, target.parent)
        copy.remove_all(mirrored.keys() - targets.keys())
        copy.save()


def _intake_cycle(uow: UnitOfWork, plan: Document) -> Cycle:
    """Return the row that holds the years of all intakes of the plan's cycle."""
    source = uow.session.get_one(Cycle, plan.cycle_id)
    code = intake_key(source.code)
    if (cycle := find_cycle(uow.session, code)) is None:
        # Two provinces may open their intakes at the same time.
        uow.session.refresh(source, with_for_update={"key_share": True})
        cycle = find_cycle(uow.session, code) or Cycle(
            code=code,
            name=source.name,
            fiscal_year=source.fiscal_year,
            kind=INTAKE_KIND,
            state=CycleState.REGISTERED,
            cabinet_verb="",
            ending_body="",
            notice_days=0,
            bundle=0,
            gathering=0,
            opened_at=uow.now,
            opened_by=uow.actor.id,
        )
    cycle.plan_from = source.plan_from
    cycle.plan_to = source.plan_to
    uow.session.add(cycle)
    uow.session.flush()
    return cycle
