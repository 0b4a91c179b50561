"""Undoes the work of service task handlers, so that the task before them can be taken back.

The intake collects submitted plans into a batch for national review. The diagrams call a batch a "bundle".

A step can be undone if the handlers that ran after it are listed in `INVERSES`, which removes what they wrote. An
unlisted handler, such as one that records a decision, makes the preceding step final.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from sqlalchemy import delete, select

from saanphaen.engine import HandlerContext, Inverse
from saanphaen.workflows.core.form_values import mapping, number, text
from saanphaen.workflows.core.job_types import PLAN_FACTS
from saanphaen.workflows.plans.data_requests import inputs
from saanphaen.workflows.plans.declarations import only_reads
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import CycleDue, CycleRescheduling
from saanphaen.workflows.plans.review import batches, national_review
from saanphaen.workflows.plans.schedule import cycles
from saanphaen.workflows.processes.final_steps import Dependent, built_on


def _drop_batch(context: HandlerContext) -> None:
    national_review.drop_bundle(context.session, cycles.get_cycle(context.session, text(context.variables, "cycle")))


def _reopen_intake(context: HandlerContext) -> None:
    """Reopen an intake with the plans that it had passed on."""
    cycle = cycles.get_cycle(context.session, text(context.variables, "cycle"))
    batch_number = number(mapping(context.variables.get("formed")), "number")
    batches.undo_intake_closing(
        context.session, cycle, batch_number, number(context.variables, "bundle") or 0, now=context.now
    )


def _drop_calendar(context: HandlerContext) -> None:
    """Delete a cycle's first calendar, unless a date has been rescheduled. Overwriting a calendar is final."""
    cycle = cycles.get_cycle(context.session, text(context.variables, "cycle"))
    due_ids = context.session.scalars(select(CycleDue.id).filter_by(cycle_id=cycle.id).with_for_update()).all()
    if context.session.scalar(select(CycleRescheduling.id).where(CycleRescheduling.due_id.in_(due_ids)).limit(1)):
        raise built_on(Dependent.RECORD)
    context.session.execute(delete(CycleDue).filter_by(cycle_id=cycle.id))


def _clear_agency_data(context: HandlerContext) -> None:
    if context.variables.get("returned") is not None:
        plan = get_document(context.session, text(context.variables, "plan_key"))
        inputs.clear_data_return(context.session, plan, text(mapping(context.variables.get("agency")), "unit"))


def _reopen_cluster_inputs(context: HandlerContext) -> None:
    cluster = get_document(context.session, text(context.variables, "plan_key"))
    inputs.reopen_inputs(context.session, cluster, now=context.now)


INVERSES: Final[Mapping[str, Inverse]] = {
    PLAN_FACTS: only_reads,
    "cycle.set_calendar": _drop_calendar,
    "plan.ask_agencies": only_reads,  # It updates the list of offices from the register, whatever the task's answers.
    "plan.keep_return": _clear_agency_data,
    "cluster.close_inputs": _reopen_cluster_inputs,
    "review.form_bundle": _reopen_intake,
    "review.make_bundle": only_reads,
    "review.national_item": only_reads,
    "review.count_rest": only_reads,
    "review.open_bundle": _drop_batch,
}
