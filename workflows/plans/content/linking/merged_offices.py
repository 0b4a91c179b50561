"""Updates a plan's content after two entries for the same office were merged in the register."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Party


def find_office_merges(session: Session, unit: str) -> list[tuple[Unit, Unit]]:
    """Return each merged duplicate in a unit's provinces, with the office that replaced it."""
    remaining = aliased(Unit)
    merges = select(Unit, remaining).join(remaining, remaining.code == Unit.merged_into)
    merges = merges.where(Unit.parent.in_(provinces_overlapping(unit))).order_by(Unit.code)
    return [(duplicate, remaining_office) for duplicate, remaining_office in session.execute(merges)]


def with_merged_offices(session: Session, content: Content) -> Content:
    """Return the content with the name and code of the remaining office wherever it names a duplicate."""
    for duplicate, remaining_office in find_office_merges(session, content.frame.unit):
        if changed := {item.uid: item for item in merged_items(content, duplicate, remaining_office)}:
            content = content.with_replaced(changed)
    return content


def merged_items(content: Content, duplicate: Unit, remaining_office: Unit) -> Iterator[Item[Body]]:
    """Yield the projects, activities and indicators that name a duplicate, as they are after the merge."""

    def is_duplicate(party: Party) -> bool:
        return party.unit == duplicate.code or (
            party.name == duplicate.name_th and party.unit in {None, remaining_office.code}
        )

    def after_merge(party: Party) -> Party:
        return (
            replace(party, name=remaining_office.name_th, unit=remaining_office.code) if is_duplicate(party) else party
        )

    for item in content.items.values():
        body = item.body
        if isinstance(body, Indicator) and body.owner and is_duplicate(body.owner):
            yield replace(item, body=replace(body, owner=after_merge(body.owner)))
        elif isinstance(body, Activity | Project) and any(map(is_duplicate, body.parties)):
            parties = {(party.unit or party.name, party.part): party for party in map(after_merge, body.parties)}
            yield replace(item, body=replace(body, parties=tuple(parties.values())))
