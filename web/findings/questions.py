"""What a form asks once about pinned remarks: a consent that passes over them, an answer that has changed nothing."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _

from engine import Task
from web.core.composition import Reading
from web.findings.changes import is_untouched
from web.task_forms.checks import QUESTIONS, question
from web.task_forms.decisions import DECISION, PINNED
from workflows.organization.bodies import Outcome
from workflows.plans.editions.documents import has_content
from workflows.plans.pins import pinned_in
from workflows.plans.queries.remarks import RemarkStanding, remarks_in

_PLAIN: Final = (Outcome.APPROVE, Outcome.AGREE, Outcome.AGREE_IN_PRINCIPLE, Outcome.NOTE)


def about_pins(read: Reading, task: Task) -> dict[str, object]:
    """Return the plans to which something is pinned in a task, and what a plain consent to them is asked."""
    plans = pinned_in(read.session, task.id)
    if not plans:
        return {}
    say = _(
        "Remarks are pinned to this plan. With this outcome the plan continues as it is, and the unit answers them "
        "only in next year's edition. To have them fixed now, return the plan. Otherwise, you can remove them."
    )
    if task.variables.get("arrival"):
        asked = [question("outcome", say, outcome=one.value) for one in _PLAIN]
    else:
        asked = [question(DECISION, say, plan_key=key, decision=one.value) for key in plans for one in _PLAIN]
    return {PINNED: plans, QUESTIONS: asked}


def about_answers(read: Reading, task: Task) -> dict[str, object]:
    """Return what is asked of a writer who calls a remark answered while its object is as it was."""
    key = task.business_key or ""
    plans = remarks_in(read.session, [key]) if has_content(read.session, key) else ()
    say = _(
        "The part this remark refers to is unchanged, and reviewers will see that. Change it first, or explain why "
        "not in your answer."
    )
    asked = [
        question("how", say, how=RemarkStanding.ANSWERED.value, id=str(remark.id))
        for plan in plans
        for remark in plan.that_are(RemarkStanding.OPEN)
        if is_untouched(remark, key)
    ]
    return {QUESTIONS: asked} if asked else {}
