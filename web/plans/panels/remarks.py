"""The panel that shows a plan's remarks to the drafters who answer them and to its reviewers.

A remark is a comment from a deciding body (a committee or signer), which a later edition of the plan must answer.
"""

from __future__ import annotations

from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.access.visibility import seen_plans
from saanphaen.workflows.plans.editions.lifecycle import find_document, includes_planner_group
from saanphaen.workflows.plans.editions.required_files import SENDING_STEPS
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.queries.remarks import RemarkStatus, remarks_for_plans
from saanphaen.workflows.processes.definitions import stage_of

_UNANSWERED = (RemarkStatus.OPEN, RemarkStatus.CARRIED, RemarkStatus.NEW)
_BODIES = frozenset(DecisionBody)


def remarks_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the status of the remarks in each of a task's plans."""
    document = find_document(read.session, task.business_key) if task.business_key else None
    decides = any(split_group(group)[0] in _BODIES for group in task.candidate_groups)
    drafts = document is not None and includes_planner_group(current_user.actor.groups, document.level, document.unit)
    if not decides and not drafts:
        return None
    keys = seen_plans(
        read.session, user_visibility(), [document.plan_key] if document is not None else _plans_under_review(task)
    )
    plans = [plan for plan in remarks_for_plans(read.session, keys) if plan.remarks] if keys else []
    stage = stage_of(task.process_id, task.element_id)
    announces = stage == "announcement"
    unanswered = sum(len(plan.that_are(*_UNANSWERED)) for plan in plans)
    if not plans or (announces and not unanswered):
        return None
    if announces:
        title = ngettext("%(num)d remark stays open", "%(num)d remarks stay open", unanswered)
    elif decides or not unanswered:
        title = _("Remarks on the plan and their status")
    else:
        title = ngettext("%(num)d remark to answer", "%(num)d remarks to answer", unanswered)
    # A pinned remark is about one object of the plan.
    is_pinned = any(entry.remark.about for plan in plans for entry in plan.remarks)
    context = {
        "plans": plans,
        "editions": editions_for_task(read.session, task) if is_pinned else {},
        "due": sum(len(plan.unanswered) for plan in plans),
        # Whether the remarks bear on what the user has to do in this task.
        "matters": task.ended_at is None and (decides or (task.process_id, task.element_id) in SENDING_STEPS),
        # The statuses to list.
        "standings": _UNANSWERED if announces else tuple(RemarkStatus),
        "are_many": len(keys) > 1,
        "announces": announces,
        # Whether this step may leave the plan unrevised.
        "may_keep": stage == "review_decision" or task.element_id == "sign_unchanged",
        # The cycle and unit of the plan in which the user can answer.
        "answers_in": document.plan_key.split("/") if document is not None and drafts else None,
    }
    return Contribution("plans/slots/remarks.html", context, title)


def _plans_under_review(task: Task) -> list[str]:
    """Return the key of the plan being screened, or else the keys of all plans on the agenda."""
    screened_key = text(mapping(task.variables.get("plan")), "plan_key")
    return [screened_key] if screened_key else [text(row, "plan_key") for row in rows(task.variables.get("plans"))]
