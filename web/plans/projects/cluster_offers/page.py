"""Builds the template variables for sent proposals, received proposals and a single proposal.

An offer is a frozen copy of a project that was proposed to a cluster or a province. The receiver accepts it as a copy
(`TAKEN`), merges it into one of its projects or declines it. `offer.row` is the stored record, whose `into` is the UID
of the receiver's project. An offer after the cut-off date is an addendum.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any, Final

from flask import url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import Task, TaskFilter, sought_words
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.plans.editions.object_descriptions import describe_object, describe_provinces, name_of
from saanphaen.web.plans.panels.late_inputs import addendum_sender
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.web.plans.projects.cluster_offers import labels
from saanphaen.web.plans.projects.cluster_offers.duplicates import (
    Duplicates,
    compare_offer_with_candidate,
    compare_project_summaries,
)
from saanphaen.web.plans.projects.cluster_offers.table import record_context, table_context
from saanphaen.web.plans.working_copy import Workspace
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.new_plan.copying import copies_by_origin
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.answering import possible_outcomes
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.content.offers.follow_up import is_settled_in_draft, settling_sides
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.merged import (
    parts_from_offers,
    remnants_of_offer,
    source_province,
    stray_parts_by_project,
)
from saanphaen.workflows.plans.content.offers.permissions import may_withdraw
from saanphaen.workflows.plans.content.offers.queries import (
    ACCEPTED_OFFER_STATES,
    VOID_OFFER_STATES,
    OfferState,
    OfferWithState,
    cluster_project_uids,
    filter_current_offers,
    find_offer_holder,
    indexed_projects,
    last_sealed_edition,
    offered_content,
    offers_in_projects,
    offers_of_project,
    offers_to,
)
from saanphaen.workflows.plans.content.offers.record import Position, Proposal, load_proposals
from saanphaen.workflows.plans.content.offers.sending import changed_since_offered, member_provinces
from saanphaen.workflows.plans.content.offers.settling import plan_to_settle, remedies
from saanphaen.workflows.plans.content.offers.shares import changed_share
from saanphaen.workflows.plans.content.projects.budget_totals import count_omitted_from_budget, project_budget
from saanphaen.workflows.plans.content.projects.summaries import ProjectSummary, summary_of
from saanphaen.workflows.plans.content.similarity.across_plans import Proximity
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.data_requests.inputs import is_signed, takes_only_addenda
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.queries.registers import inputs_to
from saanphaen.workflows.plans.states import FINAL_STATES, PlanLevel

OFFER_STATE_LABELS: Final[Mapping[OfferState, LazyString]] = {
    OfferState.OPEN: _l("waiting for the cluster's answer"),
    OfferState.LATE: _l("came after the closing, to be considered as an addendum"),
    OfferState.KEPT: _l("kept for an addendum or the next edition"),
    OfferState.TAKEN: _l("accepted into the cluster's plan"),
    OfferState.MERGED: _l("merged into a project of the cluster"),
    OfferState.GONE: _l("no longer in the cluster's plan"),
    OfferState.DECLINED: _l("declined by the cluster"),
    OfferState.RETURNED: labels.ANSWER_LABELS[OfferState.RETURNED],
    OfferState.REFERRED: labels.ANSWER_LABELS[OfferState.REFERRED],
    OfferState.WITHDRAWN: _l("withdrawn by the province"),
    OfferState.REPLACED: _l("replaced by a later offer"),
}
# The CSS class of each state's badge, and its icon.
OFFER_STATE_STYLES: Final = {
    **dict.fromkeys(OfferState, ("neutral", "x-lg")),
    **dict.fromkeys(ACCEPTED_OFFER_STATES, ("done", "check-circle")),
    OfferState.OPEN: ("active", "hourglass-split"),
    OfferState.LATE: ("due", "clock"),
    OfferState.RETURNED: ("active", "clock"),
    OfferState.REFERRED: ("neutral", "send"),
    OfferState.KEPT: ("neutral", "clock"),
    OfferState.GONE: ("due", "exclamation-triangle"),
}
SIMILARITY_LABELS: Final[Mapping[Proximity, LazyString]] = {
    Proximity.SAME: _l("the same works in the same place"),
    Proximity.CLOSE: _l("similar works nearby"),
    Proximity.ELSEWHERE: _l("similar works elsewhere"),
}
OFFER_LABELS: Final = {
    "states": OFFER_STATE_LABELS,
    "looks": OFFER_STATE_STYLES,
    "near": SIMILARITY_LABELS,
    "positions": labels.POSITION_LABELS,
    "answers": labels.ANSWER_LABELS,
    "funding": labels.FUNDING_LABELS,
    "disagreements": labels.DISAGREEMENT_LABELS,
    "explanations": labels.EXPLANATIONS,
    "remedies": labels.REMEDY_LABELS,
    "requests": labels.REQUEST_LABELS,
    "acts": labels.PROPOSAL_ACTION_LABELS,
    "outcomes": labels.OUTCOME_LABELS,
}


class OfferQuery(Query):
    """The search among the projects to offer, and a project that keeps parts of an answered offer."""

    text = Code(name="q")
    project = Code()
    leftover_uid = Code(name="left")


def offers_title(level: str) -> str:
    """Return the title of the offers page in a plan of this level."""
    return str(_("Offers from provinces") if level == PlanLevel.CLUSTER else _("Offers to the cluster"))


def sent_offers_context(read: Reading, workspace: Workspace) -> dict[str, Any]:
    """Return a province's offers, and a page of the projects whose current version the cluster lacks."""
    # If the cluster uses another installation, the province's own plan holds the offers.
    cluster = find_offer_holder(read.session, workspace.document, read.now)
    content = workspace.content
    unit = workspace.document.unit
    if cluster is None:
        return {"cluster": None, "is_external": False}
    proposals = load_proposals(read.session, cluster, Offer.province == unit)
    table = table_context(read, workspace, proposals, Side.SENDER)
    changed = _changed_uids(read, content, [proposal.current for proposal in proposals])
    already_offered = {proposal.uid for proposal in proposals if _is_with_receiver(proposal)} - changed
    query = OfferQuery()
    words = sought_words(query.text)
    selected_uid = query.project
    offerable = [
        project
        for project in (content.map_projects(summary_of).values() if workspace.may_write else ())
        if project.uid not in already_offered
        and selected_uid in ("", project.uid)
        and all(word in project.search_text for word in words)
    ]
    project_page = offset_page("page", len(offerable))
    projects = project_page.slice(offerable)
    duplicates = (
        Duplicates.of_province(read, workspace, cluster) if projects and cluster is not workspace.document else None
    )
    likely_duplicates = {
        project.uid: [
            (candidate, similarity, compare_project_summaries(project, candidate))
            for candidate, similarity in duplicates.matches_of(project.uid)
        ]
        for project in projects
        if duplicates is not None
    }
    return {
        "cluster": cluster,
        "is_external": cluster is workspace.document,
        "is_late": takes_only_addenda(cluster),
        "is_signed": is_signed(cluster),
        **table,
        **list_context(workspace, is_from_office=False),
        **_remedies_context(read, workspace, table["rows"], Side.SENDER),
        "changed": changed,
        "lines": projects,
        # the pagination of the projects
        "part": project_page,
        "query": query,
        "is_narrowed": bool(words or selected_uid),
        **_merged_offers_context(read, cluster, table["rows"]),
        "has_offered_all": bool(already_offered & content.items.keys()),
        "duplicates": duplicates,
        "alike": likely_duplicates,
        "budgets": {project.uid: _budget(content, project.uid) for project in projects},
        "neighbours": [code for code in member_provinces(cluster) if code != unit],
        "task": next(iter(_open_tasks(read, workspace, "cluster_input")), None),
    }


def list_context(workspace: Workspace, *, is_from_office: bool, office: str = "") -> dict[str, str]:
    """Return the title and the URL of the list in which the user sees a proposal."""
    title = offers_title(workspace.document.level)
    if is_from_office:
        title = _("Our proposals") if office else _("Proposals from offices")
    url = url_for("projects.proposals" if is_from_office else "projects.offers", **workspace.place)
    return {"list_title": title, "list_url": url, "office": office}


def received_offers_context(
    read: Reading, workspace: Workspace, office: str, *, unlisted_uids: Collection[str] = ()
) -> dict[str, Any]:
    """Return a page of the proposals that a plan has received, or only of those that `office` has sent."""
    plan = workspace.document
    is_cluster = plan.level == PlanLevel.CLUSTER
    proposals = load_proposals(read.session, plan, Offer.province == office if office else Offer.province != plan.unit)
    context = table_context(read, workspace, proposals, Side.SENDER if office else Side.RECEIVER, unlisted_uids)
    context |= list_context(workspace, is_from_office=not is_cluster, office=office)
    shown: Sequence[Proposal] = context["rows"]
    context |= _merged_offers_context(read, plan, shown)
    context |= {"project_call": None, "drafts": (), "changed": ()}
    context |= _remedies_context(read, workspace, shown, Side.RECEIVER)
    if not is_cluster:
        return context | {"duplicates": None, "silent": ()}
    offers = [proposal.current for proposal in proposals]
    waiting_ids = [f"alike-{proposal.current.row.id}" for proposal in shown if proposal.awaits_answer]
    return context | {
        "duplicates": Duplicates.of_offers(read, workspace, offers, context["indexed"]) if waiting_ids else None,
        "duplicate_ids": waiting_ids,
        # The provinces that have sent no input yet.
        "silent": {member.province for member in inputs_to(read.session, plan) if member.received_at is None},
    }


def single_offer_context(
    read: Reading, workspace: Workspace, proposal: Proposal, offer_id: int, office: str
) -> dict[str, Any]:
    """Return a proposal's record, with the project as one of its revisions has it."""
    side = Side.SENDER if proposal.sender in (office, workspace.document.unit) else Side.RECEIVER
    offered = next(revision for revision in proposal.revisions if revision.row.id == offer_id)
    offer_content = offered_content(read.session, offered.row)
    may_speak = offered is proposal.current and bool(office or may_draft(current_user, workspace.document))
    context = {
        **record_context(read, proposal, side),
        **list_context(workspace, is_from_office=proposal.is_from_office, office=office),
        **_merged_offers_context(read, proposal.holder, [proposal]),
        **_remedies_context(read, workspace, [proposal], side),
        "is_settled_in_draft": bool(proposal.disagreements) and is_settled_in_draft(read.session, proposal, side),
        "is_settler": side in settling_sides(read.session, proposal),
        "proposal": proposal,
        "linked": _linked_proposal(read, proposal),
        "offered": offered,
        "project": describe_object(offer_content, offer_content.items[offered.row.uid]),
        "may_explain": may_speak and bool(proposal.open_disagreements(side)),
        "may_withdraw": may_speak and may_withdraw(proposal, side) and proposal.position is not Position.WITHDRAWN,
        "may_come_again": offered.is_deferred and not is_signed(proposal.holder),
    }
    if side is Side.SENDER:
        is_changed = bool(_changed_uids(read, workspace.content, [offered]))
        return context | {
            "has_changed": is_changed,
            "may_revise": is_changed or not _is_with_receiver(proposal),
            # Only the receiver answers the proposal.
            "outcomes": (),
            "alike": (),
            "duplicates": None,
            "left": (),
        }
    is_revision = not proposal.is_from_office and offered.state not in ACCEPTED_OFFER_STATES
    keeps_cut = is_revision and changed_share(workspace.content, proposal) is not None
    context |= {"has_changed": False, "may_revise": False, "keeps_cut": keeps_cut}
    outcomes = possible_outcomes(proposal) if may_speak and workspace.may_write else []
    return context | _answer_form_context(read, workspace, offered, offer_content) | {"outcomes": outcomes}


def _linked_proposal(read: Reading, proposal: Proposal) -> Proposal | None:
    """Return the proposal to the cluster that carries an office's project."""
    if not proposal.relay or (holder := find_offer_holder(read.session, proposal.holder, read.now)) is None:
        return None
    linked = load_proposals(read.session, holder, Offer.province == proposal.receiver, Offer.uid == proposal.listed_uid)
    return linked[0] if linked else None


def _is_with_receiver(proposal: Proposal) -> bool:
    """Return whether proposing the same revision again would change nothing."""
    is_standing = proposal.position is not Position.WITHDRAWN and not proposal.needs_revision
    return is_standing and (proposal.state in ACCEPTED_OFFER_STATES or proposal.awaits_answer)


def _remedies_context(read: Reading, workspace: Workspace, proposals: Sequence[Proposal], side: Side) -> dict[str, Any]:
    """Return the remedies that the user can apply to each proposal, and what must happen before a draft counts."""
    shared = [proposal for proposal in proposals if not proposal.is_from_office]
    if not shared:
        return {"remedies": {}, "needed_step": ""}
    plan = plan_to_settle(read.session, workspace.document)
    needed_step = "revision" if plan.state in FINAL_STATES else "return" if is_signed(plan) else ""
    if plan.state in FINAL_STATES or not may_draft(current_user, plan):
        return {"remedies": {}, "needed_step": needed_step}
    draft = PlanRequests(get_working_content(read.session, plan))
    return {"remedies": {proposal: remedies(proposal, side, draft) for proposal in shared}, "needed_step": needed_step}


def project_offers_context(read: Reading, workspace: Workspace, uid: str) -> dict[str, Any] | None:
    """Return the offers that a cluster's project contains, or the offer made of a province's project.

    The result is None for a province without a cluster.
    """
    if workspace.document.level == PlanLevel.CLUSTER:
        held = offers_in_projects(read.session, workspace.document, [workspace.content.items[uid]])
        return {"held": held, "own": None, "has_changed": False}
    if (cluster := find_offer_holder(read.session, workspace.document, read.now)) is None:
        return None
    key = workspace.document.unit, uid
    offer = filter_current_offers(offers_of_project(read.session, cluster, key)).get(key)
    return {"held": (), "own": offer, "has_changed": bool(offer and _changed_uids(read, workspace.content, [offer]))}


def offers_in_cluster_plan(read: Reading, province: Document) -> dict[str, OfferWithState]:
    """Return a province's offers that are in its cluster's plan, by project UID."""
    cluster = find_offer_holder(read.session, province, read.now) if province.level == PlanLevel.PROVINCE else None
    offers = offers_to(read.session, cluster, Offer.province == province.unit, Offer.into != "") if cluster else []
    latest_by_uid = {offer.row.uid: offer for offer in offers}
    return {uid: offer for uid, offer in latest_by_uid.items() if offer.state in ACCEPTED_OFFER_STATES}


def _changed_uids(read: Reading, content: Content, offers: Sequence[OfferWithState]) -> set[str]:
    standing = [offer for offer in offers if offer.state not in VOID_OFFER_STATES]
    return changed_since_offered(read.session, content, standing)


def _answer_form_context(
    read: Reading, workspace: Workspace, offered: OfferWithState, offer_content: Content
) -> dict[str, Any]:
    """Return the template variables that a receiver needs to answer an offer."""
    all_offers = offers_to(read.session, workspace.document, Offer.province != workspace.document.unit)
    content = workspace.content
    row = offered.row
    offers = list(filter_current_offers(all_offers).values())
    # The cluster's project that contains an offer of this project, if any.
    host_uid = cluster_project_uids(content, all_offers).get(offered.key)
    is_searched = (
        workspace.document.level == PlanLevel.CLUSTER
        and offered.state not in VOID_OFFER_STATES
        and any(offer.row is row for offer in offers)
    )
    duplicates = (
        Duplicates.of_offers(read, workspace, offers, indexed_projects(read.session, offers)) if is_searched else None
    )
    likely_duplicates = duplicates.matches_of(row.uid, except_uid=host_uid or "") if duplicates is not None else []
    suggested_uids = [
        *filter(None, [host_uid]),
        *(candidate.uid for candidate, _near in likely_duplicates if candidate.uid in content.items),
    ]
    tasks = _open_tasks(read, workspace, "settle_addendum") if offered.state is OfferState.LATE else ()
    copied_project = copies_by_origin(content).get(offered.key)
    summaries = content.map_projects(summary_of)
    # Whether accepting this offer would replace what an earlier one put into the plan.
    replaces = (
        host_uid
        and offered.state not in ACCEPTED_OFFER_STATES
        and (copied_project or parts_from_offers(content, host_uid, row, all_offers))
    )
    uids_with_leftovers = [
        *stray_parts_by_project(read.session, content, [offer for offer in all_offers if offer.key == offered.key])
    ]
    leftovers = (
        _offer_leftovers(content, uid, row, all_offers)
        for uid in dict.fromkeys([*uids_with_leftovers, OfferQuery().leftover_uid])
    )
    return {
        "replaces": bool(replaces or uids_with_leftovers),
        "stays_unasked": row.into in uids_with_leftovers,
        "alike": [
            (candidate, similarity, compare_offer_with_candidate(read, workspace, (offer_content, row), candidate))
            for candidate, similarity in likely_duplicates
        ],
        "home": host_uid,
        "duplicates": duplicates,
        "own_copy": copied_project,
        "left": list(filter(None, leftovers)),
        "projects": {
            uid: _project_option(summaries[uid])
            for uid in (*suggested_uids, *summaries)
            if copied_project is None or uid != copied_project.uid
        },
        "may_take": offered.is_admitted and not is_signed(workspace.document),
        "sealed_edition": last_sealed_edition(read.session, workspace.document),
        "task": next((task for task in tasks if addendum_sender(task) == row.province), None),
    }


def _budget(content: Content, uid: str) -> dict[str, int]:
    """Return a project's budget, and the number of its amounts that could not be parsed."""
    return {"satang": project_budget(content, uid), "unread": count_omitted_from_budget(content, uid)}


def _project_option(project: ProjectSummary) -> tuple[str, str]:
    """Return a project's name, and details that distinguish it from projects with the same name."""
    facts = describe_provinces(project.areas), _("%(baht)s baht", baht=format_baht(project.satang))
    return project.name or _("Project"), " · ".join(filter(None, facts))


def _offer_leftovers(content: Content, uid: str, row: Offer, offers: Sequence[OfferWithState]) -> dict[str, Any] | None:
    """Return the parts and provinces of an offer that remain in a project that should no longer have them."""
    if uid not in content.map_projects(summary_of):
        return None
    parts, provinces = remnants_of_offer(content, uid, row, offers)
    part_budgets = [(name_of(part), sum(content.money(part.uid).values())) for part in parts]
    return (
        {"project": content.items[uid], "parts": part_budgets, "provinces": provinces} if parts or provinces else None
    )


def _merged_offers_context(read: Reading, cluster: Document, proposals: Sequence[Proposal]) -> dict[str, Any]:
    """Return the template variables about merged offers.

    `bare` holds the IDs of the offers that have no part in the cluster's project. `into_from` maps each offer's ID to
    the province from which that project came.
    """
    offers = [revision for proposal in proposals for revision in proposal.revisions]
    if not (merged := [offer.row for offer in offers if offer.state is OfferState.MERGED]):
        return {"bare": set(), "into_from": {}}
    content = get_working_content(read.session, cluster)
    merged = [row for row in merged if row.into in content.items]
    return {
        "bare": {row.id for row in merged if not parts_from_offers(content, row.into, row, offers)},
        "into_from": {row.id: source_province(content.items[row.into], cluster) for row in merged},
    }


def _open_tasks(read: Reading, workspace: Workspace, element_id: str) -> Sequence[Task]:
    """Return the open tasks of a step, or none if the user may not edit the plan."""
    tasks = (
        read.tasks.find(TaskFilter(business_key=workspace.key, element_id=element_id)) if workspace.may_write else ()
    )
    return [read.tasks.get(task.id) for task in tasks]
