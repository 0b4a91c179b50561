"""Records which activities of a province's development plan an action plan requests, when an edition is sealed.

A cluster's development plan holds copies of the activities that its provinces offered. If both action plans request
such an activity, their records have the same `planned_key`, and a national total counts it once.
"""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.linking.planned_projects import match_proposals, source_contents
from saanphaen.workflows.plans.content.models import SealedPick
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.projects.project_index import amount_key, seal_and_index
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid
from saanphaen.workflows.plans.models import Document, PlanFile
from saanphaen.workflows.plans.states import PlanLevel


def seal_with_picks(session: Session, file: PlanFile) -> None:
    """Seal and index the content of a draft and, for an action plan, record what it has picked."""
    seal_and_index(session, file)
    if session.get_one(Document, file.document_id).is_action_plan:
        record_picks(session, file)


def record_picks(session: Session, file: PlanFile) -> None:
    """Record what the sealed content of an action plan has picked from the development plan as it stands today."""
    action_plan = read_file(sealed_bytes(session, file.sha256))
    sources = source_contents(session, action_plan.frame)
    picks = {pick for source, _is_draft in sources for pick in picked_keys(action_plan, source)}
    recorded = session.execute(select(SealedPick.key, SealedPick.planned_key).filter_by(sha256=file.sha256))
    session.add_all(
        SealedPick(sha256=file.sha256, key=key, planned_key=planned_key)
        for key, planned_key in sorted(picks.difference(map(tuple, recorded)))
    )
    session.flush()


def picked_keys(action_plan: Content, source: Content) -> Iterator[tuple[str, str]]:
    """Yield the key of each requested amount with that of the province's planned amount for which it stands."""
    unit = action_plan.frame.unit
    year = action_plan.frame.fiscal_year
    for uid, planned_uid in match_proposals(action_plan, source).items():
        for activity_uid, planned in _planned_parts(action_plan, uid, source, planned_uid):
            key = amount_key(unit, activity_uid, year)
            if action_plan.frame.level == PlanLevel.PROVINCE:
                yield key, amount_key(unit, planned.uid, year)
            elif origin := planned.derived_from:
                yield key, amount_key(origin.unit, origin.uid, year)


def _planned_parts(action_plan: Content, uid: str, source: Content, planned_uid: str) -> list[tuple[str, Item[Body]]]:
    """Pair a proposal's activities with the planned ones. If none was copied, each stands for the whole project."""
    requested = [activity.uid for activity in action_plan.parts(uid, Activity)]
    planned: list[Item[Body]] = [*source.parts(planned_uid, Activity)] or [source.items[planned_uid]]
    pairs = [(activity_uid, part) for activity_uid in requested for part in planned]
    copied = [(own_uid, part) for own_uid, part in pairs if own_uid in {part.uid, derive_uid(uid, part.uid)}]
    return copied or pairs
