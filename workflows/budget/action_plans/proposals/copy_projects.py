"""Copies one year of the development plan's projects into an action plan.

The five-year development plan is the `source`, and the annual action plan is the budget request that picks projects
from its sealed edition or its draft. An `OfficeShare` is the part of the action plan that one office may edit.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.action_plans.proposals.draft_access import readable_draft_projects
from saanphaen.workflows.budget.action_plans.proposals.initial_content import (
    add_missing_issues,
    find_source_edition,
    lock_for_proposals,
)
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.annual.requests import request_of
from saanphaen.workflows.plans.content.checks.funding_findings import PartnerRequest, requested_by_partner
from saanphaen.workflows.plans.content.linking.planned_projects import (
    find_drafted_plan,
    match_proposals,
    planned_projects,
)
from saanphaen.workflows.plans.content.objects.annual_values import Request
from saanphaen.workflows.plans.content.objects.funders import funded_amounts, stated_source
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from saanphaen.workflows.plans.content.objects.lead_offices import project_lead_offices
from saanphaen.workflows.plans.content.objects.name_matching import project_name_key
from saanphaen.workflows.plans.content.objects.project_names import is_administration_name
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Party, Typed
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.projects.amounts import requested_amounts
from saanphaen.workflows.plans.content.projects.batches import ProjectBatch
from saanphaen.workflows.plans.content.projects.served_provinces import provinces_served
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, derive_uid
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_FIELDS_FILLED_FROM_PLAN: Final = (
    "reason",
    "objectives",
    "output",
    "outcome",
    "target_group",
    "places",
    "parties",
    "codes",
)


@dataclass(frozen=True, slots=True)
class CandidateProject:
    """A project of the development plan that has not been picked yet."""

    item: Item[Project]
    # The offices that lead the project.
    leads: list[Party]
    satang: int  # The amount that the project would request.
    ministry: str  # The budget source, if the project asks a ministry for money instead of the unit.
    needs_money_this_year: bool  # Whether the project needs money this year. Also true if the plan names no year.
    # An existing proposal of the same name. Picking fills it in and adds no duplicate.
    namesake: Item[Project] | None
    source: Content
    is_in_draft: bool = False
    is_requested_twice: bool = False

    def is_led_by(self, share: OfficeShare | None) -> bool:
        """Return whether the office that `share` belongs to leads the project."""
        return share is not None and any(lead.unit == share.office.unit for lead in self.leads)

    def is_open_to(self, share: OfficeShare | None) -> bool:
        """Return whether the office that `share` belongs to may pick the project.

        An office can pick its own projects and those that name no lead office. Planners have no share, and can
        pick any project.

        The administration budget and the projects of the provincial or cluster office are left to the planners.
        """
        if share is None:
            return True
        if self.namesake and self.namesake.uid not in share.projects:
            return False
        if self.is_led_by(share):
            return True
        return not self.leads and not is_administration_name(self.item.body.name)


def list_candidate_projects(
    source: Content, plan: Content, partner_requests: Mapping[str, PartnerRequest] | None = None
) -> list[CandidateProject]:
    """Return the projects of the development plan `source` that can still be picked, in their order there.

    Those whose money the other unit of an offer requests too, according to `partner_requests`, are marked.
    """
    matches = match_proposals(plan, source)
    linked_last = sorted(plan.every(Project), key=lambda proposal: request_of(proposal.body).from_plan)
    namesakes = {matches[proposal.uid]: proposal for proposal in linked_last if proposal.uid in matches}
    unpicked = []
    for project in source.every(Project):
        namesake = namesakes.get(project.uid)
        if project.uid not in plan.items and not (namesake and request_of(namesake.body).from_plan):
            candidate = _build_candidate(source, project, plan.frame.fiscal_year, namesake)
            request = partner_requests.get(project.uid) if partner_requests else None
            if (
                request
                and candidate.needs_money_this_year
                and (not candidate.ministry or Funder.MINISTRY in request.funders)
            ):
                candidate = replace(candidate, is_requested_twice=True)
            unpicked.append(candidate)
    return unpicked


def find_candidates(
    read: UnitOfWork, document: Document, plan: Content, share: OfficeShare | None
) -> list[CandidateProject]:
    """Return the unpicked projects that the holder of `share` may read. The draft's version replaces the sealed one."""
    partner_requests = requested_by_partner(read.session, plan.frame)
    edition = find_source_edition(read.session, document)
    source = edition.content(read.session) if edition else Content(plan.frame, ())
    sealed = list_candidate_projects(source, plan, partner_requests)
    if (drafted := find_drafted_plan(read.session, plan.frame)) is None:
        return sealed
    draft = get_working_content(read.session, drafted)
    readable = readable_draft_projects(read, drafted, share)
    successors = match_proposals(source, draft)
    return [
        replace(candidate, is_in_draft=True)
        for candidate in list_candidate_projects(draft, plan, partner_requests)
        if candidate.item.uid in readable
    ] + [candidate for candidate in sealed if successors.get(candidate.item.uid) not in readable]


def link_new_proposals(uow: UnitOfWork, copy: WorkingCopy, uids: Collection[str]) -> None:
    """Complete typed or imported proposals from the projects that their author could have picked instead.

    A proposal that came with activities keeps its amounts and its funder. Several of one name are left to the user.
    """
    plan = copy.content()
    share = replace(copy.share, projects=copy.share.projects_in(plan)) if copy.share else None
    keys = plan.map_projects(project_name_key)
    counts = Counter(keys.values())
    for candidate in find_candidates(uow, copy.document, plan, share):
        proposal = candidate.namesake
        if not (proposal and proposal.uid in uids and counts[keys[proposal.uid]] == 1 and candidate.is_open_to(share)):
            continue
        ministry = "" if copy.has_parts(proposal.uid) else candidate.ministry
        project, *parts = _build_proposal(replace(candidate, ministry=ministry), plan, share)
        copy.change(project.uid, project.body)
        for part in parts:
            copy.add(part)


def propose_from_plan(uow: UnitOfWork, plan_key: str, uids: Collection[str]) -> int:
    """Propose projects of the development plan, and return how many had not been picked before.

    Raises:
        PlanNotFound: One of the projects is not in the development plan.
        NotAuthorized: A project belongs to another office, or the office is not being asked for proposals.
    """
    document = lock_for_proposals(uow, plan_key)
    selected_uids = set(uids)
    if edition := find_source_edition(uow.session, document):
        add_missing_issues(uow, document, edition.content(uow.session))
    batch = ProjectBatch(uow, plan_key)
    plan = get_working_content(uow.session, document)
    candidates = find_candidates(uow, document, plan, batch.share)
    chosen = [candidate for candidate in candidates if candidate.item.uid in selected_uids]
    missing = selected_uids - {candidate.item.uid for candidate in chosen}
    if missing and missing - {project.uid for project in planned_projects(uow.session, plan).values()}:
        raise PlanNotFound("Expected projects of the development plan, but got others.", plan=plan_key)
    if not all(candidate.is_open_to(batch.share) for candidate in chosen):
        raise NotAuthorized("Expected this office's projects, but got another office's.", act="write_content")
    batch.write(item for candidate in chosen for item in _build_proposal(candidate, plan, batch.share))
    return len(chosen)


def _build_candidate(
    source: Content, project: Item[Project], year: int, namesake: Item[Project] | None
) -> CandidateProject:
    activities = source.parts(project.uid, Activity)
    amounts = [amount for amount in funded_amounts(source, project) if amount.year == year]
    unit_amounts = [amount for amount in amounts if amount.funder == source.frame.level]
    ministry_amounts = [amount for amount in amounts if amount.funder is Funder.MINISTRY]
    satang = sum(money.satang for money in unit_amounts or ministry_amounts)
    ministry = ministry_amounts[0].source.strip() if ministry_amounts and not unit_amounts else ""
    needs_money_this_year = (
        bool(satang)
        or not requested_amounts(activities)
        or any(_has_unreadable_amount(part, year) for part in (project, *activities))
    )
    return CandidateProject(
        item=project,
        leads=project_lead_offices(project.body, activities),
        satang=satang,
        ministry=ministry,
        needs_money_this_year=needs_money_this_year,
        namesake=namesake,
        source=source,
    )


def _build_proposal(candidate: CandidateProject, plan: Content, share: OfficeShare | None) -> list[Item[Body]]:
    """Return the project and its parts for one year, or the filled-in proposal of the same name.

    That proposal gets the project's parts only if it has none.
    """
    source = candidate.source
    namesake = candidate.namesake
    project = _annual_project(candidate, plan.frame.fiscal_year, share)
    has_own_parts = namesake is not None and len(plan.subtree(namesake.uid)) > 1
    parts = [] if has_own_parts else list(_annual_parts(source, candidate.item, plan.frame.fiscal_year))
    uids = {part.uid: derive_uid(namesake.uid, part.uid) if namesake else part.uid for part in parts}
    project = replace(project, links=_copy_links(project, source, plan, uids))
    uid = namesake.uid if namesake else candidate.item.uid
    items: list[Item[Body]] = [
        replace(namesake, body=_fill_from_plan(namesake.body, project)) if namesake else Item(uid=uid, body=project)
    ]
    for part in parts:
        body = replace(part.body, links=_copy_links(part.body, source, plan, uids))
        items.append(Item(uid=uids[part.uid], parent=uids.get(part.parent or "", uid), body=body))
    return items


def _copy_links(body: Body, source: Content, plan: Content, part_uids: Mapping[str, str]) -> tuple[Link, ...]:
    """Keep only the name of a target that the action plan lacks. The link is restored when an edition brings it."""
    links = []
    for link in body.links:
        target = source.linked(link)
        if target is None or target.uid in plan.items:
            links.append(link)
        elif target.uid in part_uids:
            links.append(replace(link, uid=part_uids[target.uid]))
        else:
            links.append(Link(kind=link.kind, typed=target.body.name))
            issue = source.parent_of(target) if link.kind is Kind.GUIDELINE else None
            if issue and all(other.kind is not Kind.ISSUE for other in body.links):
                by_name = Link(kind=Kind.ISSUE, typed=issue.body.name)
                links.append(Link(kind=Kind.ISSUE, uid=issue.uid) if issue.uid in plan.items else by_name)
    return tuple(dict.fromkeys(links))


def _annual_project(candidate: CandidateProject, year: int, share: OfficeShare | None) -> Project:
    source = candidate.source
    project = candidate.item
    project_set = source.parent_of(candidate.item)
    links = (*project.body.links, *(project_set.body.links if project_set else ()))
    is_administration = share is None and not candidate.ministry and is_administration_name(project.body.name)
    return replace(
        project.body,
        links=tuple(dict.fromkeys(link for link in links if link.kind is not Kind.NEED)),
        alignments=tuple(
            dict.fromkeys((*project.body.alignments, *(project_set.body.alignments if project_set else ())))
        ),
        parties=tuple(dict.fromkeys((*candidate.leads, *project.body.parties))),
        provinces=tuple(sorted(provinces_served(source, project.uid))),
        typed=_unparsed_texts_for_year(project.body, year),
        # Of the responses to automatic checks, only those about similar projects are copied.
        answers=tuple(answer for answer in project.body.answers if answer.likeness),
        stated_total=None,
        request=Request(from_plan=True, ministry=candidate.ministry, administration=is_administration),
    )


def _annual_parts(source: Content, project: Item[Project], year: int) -> Iterator[Item[Body]]:
    activities = source.parts(project.uid, Activity)
    this_year_uids = {
        activity.uid
        for activity in activities
        if any(money.satang for money in requested_amounts([activity], year)) or _has_unreadable_amount(activity, year)
    }
    other_year_uids = {
        activity.uid
        for activity in activities
        if this_year_uids and activity.uid not in this_year_uids and activity.body.money
    }
    for part in source.subtree(project.uid)[1:]:
        if other_year_uids.isdisjoint((part.uid, part.parent)):
            yield Item(uid=part.uid, parent=part.parent, body=_restrict_to_year(source, part, year))


def _fill_from_plan(proposed: Project, planned: Project) -> Project:
    """Fill the empty fields of a proposal from the development plan."""
    linked_kinds = {link.kind for link in proposed.links if link.uid}
    named_kinds = {link.kind for link in proposed.links}
    added_links = (link for link in planned.links if link.kind not in (linked_kinds if link.uid else named_kinds))
    return replace(
        proposed,
        links=tuple(dict.fromkeys((*proposed.links, *added_links))),
        request=replace(request_of(proposed if proposed.request else planned), from_plan=True),
        **{name: getattr(proposed, name) or getattr(planned, name) for name in _FIELDS_FILLED_FROM_PLAN},
    )


def _restrict_to_year(source: Content, part: Item[Body], year: int) -> Body:
    body = part.body
    if isinstance(body, Activity):
        amounts = (money for money in body.money if money.year == year)
        stated = (replace(money, source=stated_source(source.frame, part, money)) for money in amounts)
        body = replace(body, money=tuple(stated))
    elif isinstance(body, Indicator):
        body = replace(body, values=tuple(year_value for year_value in body.values if year_value.year == year))
    return replace(body, answers=(), typed=_unparsed_texts_for_year(body, year))


def _has_unreadable_amount(item: Item[Body], year: int) -> bool:
    """Return whether the year's amount was entered as text that could not be parsed."""
    return any(typed_text.field == f"money.{year}" for typed_text in item.body.typed)


def _unparsed_texts_for_year(body: Body, year: int) -> tuple[Typed, ...]:
    """Drop the unreadable figures of other years and of the five-year total."""
    # The field name of a yearly figure ends in its year, as in "money.2570".
    year_texts = (
        typed_text
        for typed_text in body.typed
        if not typed_text.field[-4:].isdecimal() or typed_text.field.endswith(f".{year}")
    )
    return tuple(typed_text for typed_text in year_texts if typed_text.field != "total")
