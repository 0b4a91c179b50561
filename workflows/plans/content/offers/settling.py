"""Lets a province or a cluster settle a disagreement with one command, which changes only its own draft."""

from __future__ import annotations

from dataclasses import replace
from enum import StrEnum
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.new_plan.copying import copies_by_origin
from saanphaen.workflows.plans.content.objects.funders import CLUSTER_SOURCE, paid_by
from saanphaen.workflows.plans.content.objects.kinds import Activity
from saanphaen.workflows.plans.content.objects.tree import ObjectOrigin
from saanphaen.workflows.plans.content.offers.copies import add_revision, is_unedited
from saanphaen.workflows.plans.content.offers.errors import OfferChanged
from saanphaen.workflows.plans.content.offers.events import Disagreement, ProposalAction, Requested, Side
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.later_plans import find_later_plan
from saanphaen.workflows.plans.content.offers.merged import undo_merge
from saanphaen.workflows.plans.content.offers.queries import offered_content, offers_to
from saanphaen.workflows.plans.content.offers.record import Proposal, get_proposal
from saanphaen.workflows.plans.content.offers.shares import activities_in_cluster, set_share
from saanphaen.workflows.plans.content.offers.statements import NO_YEAR, Statement, Yearly, added, excess
from saanphaen.workflows.plans.content.storage.offer_notifications import source_plan_key
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy
from saanphaen.workflows.plans.data_requests.inputs import is_signed
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class Remedy(StrEnum):
    """A change to one side's draft that makes it agree with the other side."""

    MARK_CLUSTER = "cluster"  # the province lists its amounts as the cluster's
    MARK_PROVINCE = "province"  # the province requests the money itself
    FUND_REST = "rest"  # the province lists what the cluster requests, and requests what the cluster has cut
    ADOPT = "adopt"  # the province replaces its amounts with the cluster's
    MATCH = "match"  # the cluster requests what the province expects of it
    RELEASE = "release"  # the cluster requests nothing


class Settlement(NamedTuple):
    """What a side's draft has for the project after a remedy."""

    own: Yearly
    listed: Yearly  # what a province lists as the cluster's


class Settled(NamedTuple):
    """Whether a remedy changed the draft, and whether that draft follows a signed edition."""

    is_changed: bool
    is_for_next_edition: bool


def plan_to_settle(session: Session, plan: Document) -> Document:
    """Return the plan whose draft a remedy changes: the plan itself, or its revision once it is announced."""
    return find_later_plan(session, plan) or plan


def remedies(proposal: Proposal, side: Side, draft: PlanRequests) -> dict[Remedy, Settlement]:
    """Return the ways in which a side's draft can come to agree with the other side, unless it agrees already."""
    if proposal.is_from_office:
        return {}
    statement = draft.statement(proposal, side)
    drafted = proposal.with_statement(side, statement)
    if side is Side.SENDER:
        return _province_remedies(drafted, statement)
    acceptance = proposal.acceptance
    # A merged offer's money needs the project that absorbed it, and activities of its own.
    has_years = any(amount.year for amount in proposal.offered_amounts)
    can_request = (
        acceptance is None
        or acceptance.act != ProposalAction.MERGE
        or (has_years and acceptance.target in draft.content.items)
    )
    return _cluster_remedies(drafted, statement, can_request=can_request) if drafted.disagreements else {}


def _province_remedies(proposal: Proposal, statement: Statement) -> dict[Remedy, Settlement]:
    terms, comparison = proposal.terms, proposal.comparison
    planned = added(statement.own or {}, statement.listed)
    of_cluster = terms.offered if comparison.cluster is None else comparison.cluster
    if not (terms.basis and of_cluster):
        is_unfunded = Disagreement.NOT_FUNDED in comparison.disagreements
        relies_on_cluster = bool(statement.listed) and not proposal.is_awaiting_first_answer
        own = planned or comparison.agreed
        return {Remedy.MARK_PROVINCE: Settlement(own, {})} if own and (is_unfunded or relies_on_cluster) else {}
    if not comparison.disagreements:
        return {}
    if comparison.cluster is None and Disagreement.NOT_FUNDED in comparison.disagreements:
        return {}  # An earlier release has told of a cut, but not of its amount.
    if planned == of_cluster or terms.is_pending:  # The cluster's answer to a revision will decide on the amounts.
        return {Remedy.MARK_CLUSTER: Settlement({}, planned)}
    rest = Settlement(excess(comparison.agreed, of_cluster), of_cluster)
    can_fund_rest = rest.own and NO_YEAR not in rest.own and not excess(of_cluster, comparison.agreed)
    return ({Remedy.FUND_REST: rest} if can_fund_rest else {}) | {Remedy.ADOPT: Settlement({}, of_cluster)}


def _cluster_remedies(proposal: Proposal, statement: Statement, *, can_request: bool) -> dict[Remedy, Settlement]:
    """Return the first amount that settles the disagreement. The province's own figures say what it expects."""
    comparison = proposal.comparison
    expected: list[Yearly] = [{}]
    if proposal.terms.basis and can_request:
        expected = [comparison.listed, excess(comparison.agreed, comparison.province or {}), {}]
    for own in expected:
        changed = replace(statement, requested=Requested.OWN if own else Requested.NOTHING, own=own)
        settles = not proposal.with_statement(Side.RECEIVER, changed).disagreements
        if own != statement.own and (settles or not proposal.terms.basis):
            return {Remedy.MATCH if own else Remedy.RELEASE: Settlement(own, {})}
    return {}


def settle(uow: UnitOfWork, plan_key: str, offer_id: int, remedy: Remedy, *, basis: str = "") -> Settled:
    """Apply a remedy to the draft of a plan, or of its revision. Repeating the command changes nothing.

    Raises:
        NotAuthorized: The actor is not a writer of the plan.
        PlanNotFound: The plan shares no such project with a province or a cluster.
        OfferChanged: The facts differ from the `basis` that was shown, or call for another remedy.
    """
    plan = get_document(uow.session, plan_key)
    with edit_working_copy(uow, plan_to_settle(uow.session, plan).plan_key) as copy:
        proposal = get_proposal(uow.session, plan, offer_id)
        if proposal.is_from_office:
            raise PlanNotFound(f"Expected an offer {offer_id} between a province and its cluster, but got another.")
        side = Side.SENDER if proposal.sender == plan.unit else Side.RECEIVER
        draft = PlanRequests(copy.content())
        available = remedies(proposal, side, draft)
        if not available and _is_applied(remedy, draft.statement(proposal, side)):
            return Settled(is_changed=False, is_for_next_edition=is_signed(copy.document))
        if remedy not in available or basis not in ("", proposal.basis):
            raise OfferChanged(state=proposal.state)
        if available[remedy].listed:
            copy.funder_answers.record(uow, copy.document, CLUSTER_SOURCE, Funder.CLUSTER)
        if side is Side.SENDER:
            _set_province_share(uow.session, copy, proposal, draft.statement(proposal, side), available[remedy])
        else:
            _set_cluster_share(uow.session, copy, proposal, available[remedy].own)
    return Settled(is_changed=True, is_for_next_edition=is_signed(copy.document))


def _is_applied(remedy: Remedy, statement: Statement) -> bool:
    """Return whether a draft has the kinds of money that a remedy leaves."""
    has_own = remedy in {Remedy.MARK_PROVINCE, Remedy.FUND_REST, Remedy.MATCH}
    has_listed = remedy in {Remedy.MARK_CLUSTER, Remedy.FUND_REST, Remedy.ADOPT}
    return (bool(statement.own), bool(statement.listed)) == (has_own, has_listed)


def _set_province_share(
    session: Session, copy: WorkingCopy, proposal: Proposal, statement: Statement, settlement: Settlement
) -> None:
    """Change a project's amounts and their funders. A project that the province has removed returns as offered."""
    if copy.find(proposal.uid) is None:
        for item in offered_content(session, proposal.current.row).subtree(proposal.uid):
            if copy.find(item.uid) is None:
                copy.add(item)
    content = copy.subtree_content(proposal.uid)
    planned = added(statement.own or {}, statement.listed)
    if planned == added(*settlement) and not (settlement.own and settlement.listed):  # Only the funder changes.
        for item in paid_by(content.subtree(proposal.uid), Funder.PROVINCE if settlement.own else Funder.CLUSTER):
            copy.change(item.uid, item.body)
        return
    targets = {Funder.CLUSTER: settlement.listed, Funder.PROVINCE: settlement.own}
    set_share(copy, proposal.uid, content.parts(proposal.uid, Activity), targets)


def _set_cluster_share(session: Session, copy: WorkingCopy, proposal: Proposal, own: Yearly) -> None:
    """Change what a cluster requests. What it has removed returns, and what nobody asks it to fund any more goes."""
    acceptance = proposal.acceptance
    own_copy = copies_by_origin(copy.content()).get(proposal.key)
    if own and acceptance and not (own_copy or activities_in_cluster(copy.content(), proposal)):
        row = proposal.revision_of(acceptance).row
        origin = ObjectOrigin(
            plan=source_plan_key(proposal.holder, row), edition=row.edition, uid=row.uid, offer=row.sha256
        )
        into = acceptance.target if copy.find(acceptance.target) else None
        add_revision(
            copy,
            row,
            offered_content(session, row),
            origin,
            proposal.revisions,
            into=into,
            former_uid=acceptance.target,
        )
    elif not proposal.terms.basis and own_copy and is_unedited(session, copy, own_copy.uid, proposal):
        copy.remove(own_copy.uid)
    elif (
        not proposal.terms.basis
        and (merge := proposal.last(Side.RECEIVER, ProposalAction.MERGE))
        and copy.find(merge.target)
    ):
        undo_merge(session, copy, proposal.revision_of(merge).row, offers_to(session, proposal.holder), merge.target)
    content = copy.content()
    own_copy = copies_by_origin(content).get(proposal.key)
    set_share(copy, own_copy.uid if own_copy else "", activities_in_cluster(content, proposal), {Funder.CLUSTER: own})
