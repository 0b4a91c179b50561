"""Finds an action plan's requests for money that conflict with the partner's plan or with the development plan."""

from __future__ import annotations

from typing import Final, NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.annual.requests import requested_amount
from saanphaen.workflows.plans.content.checks.finding_types import ContentFinding, Gap
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.linking.planned_projects import find_development_plan, planned_projects
from saanphaen.workflows.plans.content.objects.funders import funded_amounts, satang_of
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.name_matching import matching_key, project_name_key
from saanphaen.workflows.plans.content.objects.tree import Content, PlanFrame
from saanphaen.workflows.plans.content.offers.events import ACCEPTING_ACTIONS, ProposalAction, Requested, Side
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.record import (
    OpenDisagreement,
    Position,
    open_disagreements,
    proposals_in_period,
)
from saanphaen.workflows.plans.data_requests.inputs import is_signed
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import VOID_STATES, is_action_key

FUNDING_GAPS: Final = frozenset({Gap.IN_CLUSTER_PLAN, Gap.ABOVE_PLAN})


class PartnerRequest(NamedTuple):
    """A project that the partner requests, and the funders that this unit must not ask for it too."""

    name: str
    funders: tuple[Funder, ...]


@once_per_reading
def funding_findings(session: Session, content: Content) -> list[ContentFinding]:
    """Return the requests for money that the partner makes too, or that exceed the development plan."""
    if not (is_action_key(content.frame.plan) and content.every(Project)):
        return []
    return _partner_findings(session, content) + _excess_findings(session, content)


@once_per_reading
def requested_by_partner(session: Session, frame: PlanFrame) -> dict[str, PartnerRequest]:
    """Return the development plan's projects that the other unit of an offer is to request, by uid.

    An accepted project is the cluster's to request. Once it is withdrawn or declined it is the province's again,
    although a signed edition of the cluster still has its copy.
    """
    plan = find_development_plan(session, frame)
    requests = {}
    for proposal, side in proposals_in_period(session, plan) if plan else ():
        if proposal.is_from_office or proposal.holder.state in VOID_STATES:
            continue
        if proposal.is_settled and proposal.comparison.province and proposal.comparison.cluster:
            continue  # Each requests its agreed part.
        copied = proposal.last(Side.RECEIVER, *ACCEPTING_ACTIONS)
        is_back = copied is not None and (proposal.position is Position.WITHDRAWN or proposal.acceptance is None)
        requested = proposal.requested_by(Side.SENDER if is_back else Side.RECEIVER)
        if requested not in {Requested.OWN, Requested.OTHER} or is_back == (side is Side.SENDER):
            continue
        funders = (Funder(frame.level),) if requested is Requested.OWN else (Funder(frame.level), Funder.MINISTRY)
        if side is Side.SENDER:
            requests[proposal.uid] = PartnerRequest(proposal.name, funders)
        elif copied and copied.act == ProposalAction.ACCEPT:
            requests[copied.target] = PartnerRequest(proposal.name, funders)
    return requests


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


def _partner_findings(session: Session, content: Content) -> list[ContentFinding]:
    """Report the requests that the partner makes too. A project that the plan has dropped is known by its name."""
    by_uid = requested_by_partner(session, content.frame)
    by_name = {matching_key(request.name): request for request in by_uid.values()}
    planned = planned_projects(session, content)
    amounts = content.map_projects(funded_amounts)
    findings = []
    for uid, key in content.map_projects(project_name_key).items():
        request = by_uid.get(uid) or (by_uid.get(planned[uid].uid) if uid in planned else by_name.get(key))
        if request and satang_of(amounts[uid], *request.funders):
            findings.append(ContentFinding(Gap.IN_CLUSTER_PLAN, uid, "name"))
    return findings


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
