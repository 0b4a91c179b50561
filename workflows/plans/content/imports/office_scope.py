"""Keeps the lines of an office's list to what is its own."""

from __future__ import annotations

from dataclasses import replace
from typing import cast

from workflows.plans.content.imports.lines import Doubt, Outcome
from workflows.plans.content.objects.kinds import Project, ProjectSet
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.ownership.office_shares import Share


def fenced(outcome: Outcome, share: Share, content: Content, *, name: str) -> Outcome:
    """Return what a line may do; one about anything else is left at its cell `name`, and tells nothing of the plan."""
    known = content.items.get(outcome.uid)
    refused = Outcome("", doubts={name: (Doubt.NOT_YOURS, "")})
    if known is not None and (not share.has(content, known.uid) or (outcome.removes and known.uid in share.parts)):
        return refused
    project = cast("Item[Project] | None", next((one for one in outcome.items if isinstance(one.body, Project)), None))
    if project is None:
        if known is not None or not outcome.items:
            return outcome
        if share.home is None:
            return refused
        return replace(outcome, items=[replace(one, parent=share.home.uid) for one in outcome.items])
    if "set" in outcome.changed and project.parent not in share.within:
        project = replace(project, parent=known.parent if known else None)
        outcome.items = [one for one in outcome.items if not isinstance(one.body, ProjectSet)]
        outcome.changed.remove("set")
        outcome.doubts["set"] = (Doubt.OTHER_SET, "")
    if share.is_of_another(project):
        return Outcome("", doubts={"unit": (Doubt.NOT_YOURS, "")})
    outcome.items = [project if one.uid == project.uid else one for one in outcome.items]
    return outcome
