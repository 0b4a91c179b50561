"""Renders the escalation policy pages, with each policy's levels, assignments and versions.

A policy says who is reminded before and after a due date. In stored names, a policy is a `ladder` and its levels are
`rungs`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask import render_template
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.change_authors import describe_authors
from saanphaen.web.core.display.diagrams import steps_of
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.escalation import LevelDescription, describe_levels, role_display_name
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.choices import MAX_CHOICES
from saanphaen.workflows.deadlines.due_dates import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.escalation_defaults import DEFAULT
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationPolicy, parse_levels
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import EscalationPolicies, PolicyTarget
from saanphaen.workflows.deadlines.due_dates.models import EscalationPolicyRevision, EscalationPolicyVersion

# Takes the place of a name in the URL of the form for a new policy.
NEW: Final = "new"
MAX_VERSIONS: Final = 50


@dataclass(frozen=True, slots=True)
class PolicyAssignmentView:
    """The assignment of a policy to a process, step, role or unit, with display names."""

    target: PolicyTarget
    process: str
    element: str
    role: str
    unit: str
    title: str


@dataclass(frozen=True, slots=True)
class PolicyVersionView:
    """A version of an escalation policy, with its levels, its author and the reason for it."""

    number: int
    title: str
    levels: Sequence[LevelDescription]
    at: dt.datetime
    author_name: str
    reason: str


def index_page(read: Reading, form: Form) -> str:
    """Render the list of escalation policies with the assignment form."""
    policies = read_escalation_policies(read.session)
    return render_template(
        "escalation/index.html",
        policies=[(policy, describe_levels(policy.levels)) for policy in policies.policies_by_name.values()],
        default=DEFAULT,
        assignments=_assignments(read, policies),
        form=form,
    )


def render_policy_page(read: Reading, name: str, policy: EscalationPolicy | None, form: Form) -> str:
    """Render the page of an existing or a new escalation policy."""
    versions = _versions(read.session, name) if policy else []
    levels = describe_levels(policy.levels) if policy else []
    return render_template(
        "escalation/policy.html", name=name, policy=policy, current_levels=levels, form=form, versions=versions
    )


def _versions(session: Session, name: str) -> list[PolicyVersionView]:
    query = (
        select(EscalationPolicyVersion, EscalationPolicyRevision)
        .join(EscalationPolicyRevision, EscalationPolicyRevision.id == EscalationPolicyVersion.revision_id)
        .where(EscalationPolicyVersion.name == name)
        .order_by(EscalationPolicyVersion.version.desc())
        .limit(MAX_VERSIONS)
    )
    rows = session.execute(query).all()
    names = describe_authors(
        session, ["reminders"], ((revision.actor, revision.at, revision.request_id) for _version, revision in rows)
    )
    return [
        PolicyVersionView(
            number=version.version,
            title=translated(version.title),
            levels=describe_levels(parse_levels(version.rungs)),
            at=revision.at,
            author_name=names[revision.actor, revision.at, revision.request_id],
            reason=revision.reason,
        )
        for version, revision in rows
    ]


def _assignments(read: Reading, policies: EscalationPolicies) -> list[PolicyAssignmentView]:
    titles = step_titles(read)
    return [
        PolicyAssignmentView(
            target,
            titles.get(target.process_id, target.process_id),
            titles.get(f"{target.process_id}/{target.element_id}", target.element_id) if target.element_id else "",
            role_display_name(target.role) if target.role else "",
            area_name(target.unit) if target.unit else "",
            translated(policies.policies_by_name[name].title) if name in policies.policies_by_name else name,
        )
        for target, name in sorted(
            policies.uses.items(), key=lambda pair: (pair[0].process_id, pair[0].element_id, pair[0].role, pair[0].unit)
        )
    ]


def step_titles(read: Reading) -> dict[str, str]:
    """Return the display names of the processes and of their user tasks."""
    titles: dict[str, str] = {}
    for definition in read.deployments.find(latest_only=True, limit=MAX_CHOICES):
        name = translated(definition.name) or definition.key
        titles[definition.key] = name
        steps = steps_of(read.deployments.xml(definition.id), definition.key)
        for step in (step for step in steps if step.kind == "userTask"):
            titles[f"{definition.key}/{step.element_id}"] = f"{name} · {translated(step.name)}"
    return titles
