"""Reads and replaces the offices in charge of a project."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Part, Party


def office_key(party: Party) -> str:
    """Return an office's code, or its name if the register does not have it."""
    return party.unit or party.name


def office_name(party: Party) -> str:
    """Return an office's name on one line."""
    return " ".join((party.name or party.unit or "").split())


def lead_offices_in(*bodies: Project | Activity) -> list[Party]:
    """Return the offices in charge, each once."""
    leads = [party for body in bodies for party in body.parties if party.part is Part.LEADS]
    linked = {party.name for party in leads if party.unit}
    return list({office_key(party): party for party in leads if party.unit or party.name not in linked}.values())


def project_lead_offices(project: Project, activities: Sequence[Item[Activity]]) -> list[Party]:
    """Return a project's offices in charge, or those of its activities if it names none."""
    return lead_offices_in(project) or lead_offices_in(*(activity.body for activity in activities))


def reassign_lead_offices(
    project: Project, activities: Sequence[Item[Activity]], leads: Sequence[Party]
) -> tuple[Project, Sequence[Item[Activity]]]:
    """Put other offices in charge of a project, and of the activities that its former offices led."""
    old_keys = set(map(office_key, project_lead_offices(project, activities)))
    new_keys = set(map(office_key, leads))

    def reassign_activity(activity: Item[Activity]) -> Item[Activity]:
        parties = activity.body.parties
        new_parties = tuple(
            party for party in parties if party.part is not Part.LEADS or office_key(party) not in old_keys - new_keys
        )
        if new_parties != parties:
            new_parties = (*leads, *(party for party in new_parties if office_key(party) not in new_keys))
        return replace(activity, body=replace(activity.body, parties=new_parties))

    if old_keys == new_keys:
        return project, activities
    partners = (
        party for party in project.parties if party.part is not Part.LEADS and office_key(party) not in new_keys
    )
    return replace(project, parties=(*leads, *partners)), [reassign_activity(activity) for activity in activities]
