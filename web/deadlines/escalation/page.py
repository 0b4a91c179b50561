"""Renders the escalation policy pages, with each policy's levels, assignments and versions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask import render_template
from sqlalchemy import select
from sqlalchemy.orm import Session

from web.core.composition import Reading
from web.core.display.change_authors import who_did
from web.core.display.diagrams import steps_of
from web.core.record_forms import Form
from web.core.text.escalation import SaidRung, role_words, say_rungs
from web.core.text.translated_names import translated
from workflows.deadlines.due_dates import read_ladders
from workflows.deadlines.due_dates.escalation_defaults import DEFAULT
from workflows.deadlines.due_dates.escalation_policy import Ladder, read_rungs
from workflows.deadlines.due_dates.escalation_policy_lookup import Book, Use
from workflows.deadlines.due_dates.models import LadderRevision, LadderVersion

NEW: Final = "new"
MOST_VERSIONS: Final = 50


@dataclass(frozen=True, slots=True)
class ShownUse:
    """The assignment of a policy to a process, step or role, with display names."""

    use: Use
    process: str
    element: str
    role: str
    title: str


@dataclass(frozen=True, slots=True)
class Version:
    """A version of an escalation policy, with its levels, its author and the reason for it."""

    number: int
    title: str
    rungs: Sequence[SaidRung]
    at: dt.datetime
    who: str
    reason: str


def index_page(read: Reading, form: Form) -> str:
    """Render the list of escalation policies with the assignment form."""
    policies = read_ladders(read.session)
    return render_template(
        "ladders/index.html",
        ladders=[(policy, say_rungs(policy.rungs)) for policy in policies.ladders.values()],
        default=DEFAULT,
        uses=_uses(read, policies),
        form=form,
    )


def ladder_page(read: Reading, name: str, policy: Ladder | None, form: Form) -> str:
    """Render the page of an existing or a new escalation policy."""
    versions = _versions(read.session, name) if policy else []
    levels = say_rungs(policy.rungs) if policy else []
    return render_template(
        "ladders/ladder.html", name=name, ladder=policy, present=levels, form=form, versions=versions
    )


def _versions(session: Session, name: str) -> list[Version]:
    query = (
        select(LadderVersion, LadderRevision)
        .join(LadderRevision, LadderRevision.id == LadderVersion.revision_id)
        .where(LadderVersion.name == name)
        .order_by(LadderVersion.version.desc())
        .limit(MOST_VERSIONS)
    )
    rows = session.execute(query).all()
    names = who_did(
        session, ["reminders"], ((revision.actor, revision.at, revision.request_id) for _version, revision in rows)
    )
    return [
        Version(
            number=version.version,
            title=translated(version.title),
            rungs=say_rungs(read_rungs(version.rungs)),
            at=revision.at,
            who=names[revision.actor, revision.at, revision.request_id],
            reason=revision.reason,
        )
        for version, revision in rows
    ]


def _uses(read: Reading, policies: Book) -> list[ShownUse]:
    titles = step_titles(read)
    return [
        ShownUse(
            use,
            titles.get(use.process_id, use.process_id),
            titles.get(f"{use.process_id}/{use.element_id}", use.element_id) if use.element_id else "",
            role_words(use.role) if use.role else "",
            translated(policies.ladders[name].title) if name in policies.ladders else name,
        )
        for use, name in sorted(
            policies.uses.items(), key=lambda pair: (pair[0].process_id, pair[0].element_id, pair[0].role)
        )
    ]


def step_titles(read: Reading) -> dict[str, str]:
    """Return the display names of the processes and of their user tasks."""
    titles: dict[str, str] = {}
    for definition in read.deployments.find(latest_only=True, limit=MOST_VERSIONS):
        name = translated(definition.name) or definition.key
        titles[definition.key] = name
        steps = steps_of(read.deployments.xml(definition.id), definition.key)
        for step in (step for step in steps if step.kind == "userTask"):
            titles[f"{definition.key}/{step.element_id}"] = f"{name} · {translated(step.name)}"
    return titles
