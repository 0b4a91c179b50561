"""Finds an action plan's requests for money that conflict with the cluster's plan or with the development plan."""

from __future__ import annotations

from typing import Final

from sqlalchemy.orm import Session

from workflows.core.database.read_cache import once_per_reading
from workflows.core.money import format_baht
from workflows.plans.content.annual.requests import requested_amount
from workflows.plans.content.checks.finding_types import ContentFinding, Gap
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.linking.planned_projects import find_development_plan, planned_projects
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.name_matching import matching_key
from workflows.plans.content.objects.tree import Content, PlanFrame
from workflows.plans.content.offers.events import Side
from workflows.plans.content.offers.funding import PlanRequests
from workflows.plans.content.offers.record import OpenDisagreement, open_disagreements, proposals_in_period
from workflows.plans.content.projects.funders import Funder, funded_amounts, satang_of
from workflows.plans.content.similarity.similar_pairs import project_name_key
from workflows.plans.data_requests.inputs import is_signed
from workflows.plans.editions.lifecycle import get_document
from workflows.plans.models import Document
from workflows.plans.states import VOID_STATES, PlanLevel, is_action_key

FUNDING_GAPS: Final = frozenset({Gap.IN_CLUSTER_PLAN, Gap.ABOVE_PLAN})


@once_per_reading
def funding_findings(session: Session, content: Content) -> list[ContentFinding]:
    """Return the findings about money that the cluster requests too, or that exceeds the development plan."""
    if not (is_action_key(content.frame.plan) and content.every(Project)):
        return []
    return _cluster_findings(session, content) + _excess_findings(session, content)


@once_per_reading
def requested_by_cluster(session: Session, frame: PlanFrame) -> dict[str, str]:
    """Return the names of a province's projects whose money its cluster requests in this period, by uid."""
    plan = find_development_plan(session, frame) if frame.level == PlanLevel.PROVINCE else None
    proposals = proposals_in_period(session, plan) if plan else ()
    return {
        proposal.uid: proposal.name
        for proposal, _side in proposals
        if proposal.is_requested_by_cluster and proposal.holder.state not in VOID_STATES
    }


@once_per_reading
def disagreements_about_requests(session: Session, action_plan: Document) -> list[tuple[str, OpenDisagreement]]:
    """Return the development plan's open disagreements about what an action plan's last sealed edition requests.

    Each comes with the uid of the request in the action plan.
    """
    try:
        content = PlanRequests.of_sealed(session, action_plan).content
    except SealBroken:
        return []
    plan = find_development_plan(session, content.frame)
    if plan is None or not (disagreements := open_disagreements(session, plan)):
        return []
    amounts = content.map_projects(requested_amount)
    requests = {project.uid: uid for uid, project in planned_projects(session, content).items() if amounts[uid]}
    return [(uid, disagreement) for disagreement in disagreements if (uid := requests.get(_project_uid(disagreement)))]


def _project_uid(disagreement: OpenDisagreement) -> str:
    proposal = disagreement.proposal
    if disagreement.side is Side.SENDER:
        return proposal.uid
    return proposal.acceptance.target if proposal.acceptance else proposal.listed_uid


def _cluster_findings(session: Session, content: Content) -> list[ContentFinding]:
    """Report the province's requests that the cluster makes too. A dropped project is known by its name."""
    names = requested_by_cluster(session, content.frame)
    keys = set(map(matching_key, names.values()))
    planned = planned_projects(session, content)
    amounts = content.map_projects(funded_amounts)
    return [
        ContentFinding(Gap.IN_CLUSTER_PLAN, uid, "name")
        for uid, key in content.map_projects(project_name_key).items()
        if (uid in names or (planned[uid].uid in names if uid in planned else key in keys))
        and satang_of(amounts[uid], Funder.PROVINCE)
    ]


def _excess_findings(session: Session, content: Content) -> list[ContentFinding]:
    """Report the requests above the planned amount, which is omitted because it may come from a draft.

    A signed action plan keeps only the findings that its writers explained, since the development plan moves on.
    """
    amounts = content.map_projects(requested_amount)
    if is_signed(get_document(session, content.frame.plan)):
        uids = [
            project.uid
            for project in content.every(Project)
            for answer in project.body.answers
            if answer.code == Gap.ABOVE_PLAN and answer.about == format_baht(amounts[project.uid])
        ]
    else:
        planned = planned_projects(session, content)
        uids = [uid for uid, project in planned.items() if project.satang is not None and amounts[uid] > project.satang]
    return [ContentFinding(Gap.ABOVE_PLAN, uid, "total", format_baht(amounts[uid])) for uid in uids]
