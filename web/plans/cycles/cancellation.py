"""Describes the cancellation of a plan or a cycle for the page that takes entries back."""

from __future__ import annotations

from typing import Final

from flask import abort, url_for
from flask_babel import gettext as _
from sqlalchemy import exists, select

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.web.plans.cycles.views import read_board
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.process.cancellation import cancel_cycle, cancel_plan, is_only_plan
from saanphaen.workflows.plans.schedule.cancelled_records import CYCLE_ENTRY, PLAN_ENTRY
from saanphaen.workflows.plans.states import FINAL_STATES


def _load_plan(read: Reading, plan_id: int) -> Entry:
    plan = read.session.get(Document, plan_id) or abort(404)
    code = read.session.get_one(Cycle, plan.cycle_id).code
    key = plan.plan_key
    if all(row.plan_key != key for row in read_board(read, code).rows):
        abort(404)
    return Entry(
        action=_("Cancel the plan"),
        name=translated(plan.title),
        url=url_for("plans.plan", cycle=code, unit=plan.unit),
        done=_("The plan is cancelled."),
        withdraw=lambda uow, reason: cancel_plan(uow, key, reason),
        consequences=[_effect_on_cycle(read, plan), _what_is_kept()],
        advice=_advice(),
    )


def _load_cycle(read: Reading, cycle_id: int) -> Entry:
    cycle = read.session.get(Cycle, cycle_id) or abort(404)
    code = read_board(read, cycle.code).cycle
    return Entry(
        action=_("Cancel the cycle"),
        name=translated(cycle.name),
        url=url_for("cycles.cycle", code=code),
        done=_("The cycle is cancelled."),
        withdraw=lambda uow, reason: cancel_cycle(uow, code, reason),
        consequences=[_("All its plans are cancelled, and the fiscal year can be started again."), _what_is_kept()],
        advice=_advice(),
    )


def _effect_on_cycle(read: Reading, plan: Document) -> str:
    if is_only_plan(read.session, plan):
        return str(_("Its cycle is cancelled too, and the fiscal year can be started again."))
    other_plans = (Document.cycle_id == plan.cycle_id, Document.id != plan.id)
    if read.session.scalar(select(exists().where(*other_plans, Document.state.not_in(FINAL_STATES)))):
        return str(_("The other plans continue. This plan can be started again."))
    return str(_("All other plans have ended, so the cycle closes. It reopens if this plan is started again."))


def _what_is_kept() -> str:
    return str(_("Text, projects and files are kept, but no longer count. A new start begins at the first step."))


def _advice() -> str:
    return str(_("If the work is still under way and must end, ask an administrator."))


CANCELLABLE: Final = (Withdrawable(PLAN_ENTRY, _load_plan), Withdrawable(CYCLE_ENTRY, _load_cycle))
