"""Lets a planner override blocking rules, and declare the facts of many projects at once.

The eligibility rules of an action plan read the facts that are declared for a project: its main kind of work (`works`)
and some flags. An override is stored as an `Answer` of the project, with the rule result's key in `field` and the
covered amount in `about`.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from typing import TYPE_CHECKING

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.budget.action_plans.rules.checks import check_projects
from saanphaen.workflows.budget.action_plans.rules.results import OVERRIDE
from saanphaen.workflows.budget.action_plans.rules.versions import load_rule_tables, pinned_version
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.plans.content.annual.requests import request_of
from saanphaen.workflows.plans.content.errors import ContentRefused, FindingGone
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rule_facts import FLAGS, Facts
from saanphaen.workflows.plans.content.objects.values import Answer
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy, get_writable_plan
from saanphaen.workflows.plans.errors import ReasonRequired
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class AnswersIncomplete(DomainError):
    """Select at least one project and the main kind of work."""

    code = "answers_incomplete"
    user_message = N_("Select at least one project and the main kind of work.")


def may_override(uow: UnitOfWork, document: Document, actor: Actor | None = None) -> bool:
    """Return whether the actor may override rules, which takes permission to edit the whole plan.

    An agency cannot override a rule for its own project.
    """
    try:
        get_writable_plan(uow, document.plan_key, actor=actor)
    except (NotAuthorized, DomainError):
        return False
    return True


def override_rule(uow: UnitOfWork, plan_key: str, uid: str, result_key: str, *, amount: int, reason: str) -> bool:
    """Let a project go ahead despite a blocking result. `amount` is the request that the actor saw.

    Return False if the project already has an override with this reason.

    Raises:
        FindingGone: The result or the amount has changed, or someone else has overridden it.
        ReasonRequired: The reason is empty.
    """
    with edit_working_copy(uow, plan_key) as copy:
        reason = reason.replace("\u200b", "").strip()
        if not reason:
            raise ReasonRequired("Expected a reason for the override, but got none.", field="reason")
        if len(reason) > MAX_REASON_LENGTH:
            raise ContentRefused(f"Expected a reason of at most {MAX_REASON_LENGTH} characters.", field="reason")
        project = _require_project(copy, uid)
        tables = load_rule_tables(uow.session, pinned_version(uow.session, copy.document.cycle_id))
        check = check_projects(tables, copy.subtree_content(uid)).get(uid)
        result = (
            next(
                (rule_result for rule_result in check.results if rule_result.key == result_key and rule_result.blocks),
                None,
            )
            if check
            else None
        )
        if check is None or result is None or check.amount > amount:
            raise FindingGone
        if result.override:
            if result.override.reason.split() != reason.split():
                raise FindingGone
            return False
        answer = Answer(
            code=OVERRIDE,
            field=result_key,
            about=str(check.amount),
            reason=reason,
            by=uow.actor.id,
            capacity=uow.actor.capacity,
            on=uow.now.astimezone(BANGKOK).date(),
        )
        copy.change(uid, replace(project, answers=(*_answers_without_override(project, result_key), answer)))
    return True


def withdraw_override(uow: UnitOfWork, plan_key: str, uid: str, result_key: str) -> bool:
    """Remove an override, and return whether the project still had it."""
    with edit_working_copy(uow, plan_key) as copy:
        project = _require_project(copy, uid)
        copy.change(uid, replace(project, answers=_answers_without_override(project, result_key)))
    return copy.has_changes


def declare_project_facts(uow: UnitOfWork, plan_key: str, uids: Collection[str], facts: Facts) -> int:
    """Add the same facts to projects without a kind of work, and return how many were changed.

    Flags that a project has already set are kept.

    Raises:
        AnswersIncomplete: No project or no kind of work is selected.
    """
    saved_count = 0
    with edit_working_copy(uow, plan_key) as copy:
        if not uids or facts.works is None:
            raise AnswersIncomplete(field="works" if uids else "projects")
        for item in map(copy.find, uids):
            if item and isinstance(item.body, Project) and (request := request_of(item.body)).facts.works is None:
                flags = {name: getattr(facts, name) or getattr(request.facts, name) for name in FLAGS}
                request = replace(request, facts=Facts(works=facts.works, **flags))
                copy.change(item.uid, replace(item.body, request=request))
                saved_count += 1
    return saved_count


def _require_project(copy: WorkingCopy, uid: str) -> Project:
    item = copy.find(uid)
    if item is None or not isinstance(item.body, Project):
        raise FindingGone
    return item.body


def _answers_without_override(project: Project, result_key: str) -> tuple[Answer, ...]:
    return tuple(answer for answer in project.answers if (answer.code, answer.field) != (OVERRIDE, result_key))
