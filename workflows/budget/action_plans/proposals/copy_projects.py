"""Copies one year of the development plan's projects into an action plan.

The five-year development plan is the `source`, and the annual action plan is the budget request that picks projects
from it. An `OfficeShare` is the part of the action plan that one office may edit.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from engine import NotAuthorized
from workflows.budget.action_plans.proposals.initial_content import (
    add_missing_issues,
    find_source_edition,
    lock_for_proposals,
)
from workflows.budget.ledger.owners import is_own_office
from workflows.plans.content.annual.requests import Funder, funder_of, request_of
from workflows.plans.content.objects.annual_values import Request
from workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from workflows.plans.content.objects.name_matching import matching_key
from workflows.plans.content.objects.project_names import is_administration_name
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind, Party, Typed
from workflows.plans.content.ownership.office_shares import OfficeShare
from workflows.plans.content.projects.amounts import requested_amounts
from workflows.plans.content.projects.batches import ProjectBatch
from workflows.plans.content.projects.lead_offices import project_lead_offices
from workflows.plans.content.projects.served_provinces import provinces_served
from workflows.plans.content.similarity.similar_pairs import project_name_key
from workflows.plans.content.storage.cache import get_working_content
from workflows.plans.errors import PlanNotFound

if TYPE_CHECKING:
    from engine import UnitOfWork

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
    unit: str  # The province or cluster that owns the plan.
    is_in_cluster_plan: bool = False

    def is_led_by(self, share: OfficeShare | None) -> bool:
        """Return whether the office that `share` belongs to leads the project."""
        return share is not None and any(lead.unit == share.office.unit for lead in self.leads)

    def is_open_to(self, share: OfficeShare | None) -> bool:
        """Return whether the office that `share` belongs to may pick the project.

        An office can pick its own projects and those that no registered office leads. Planners have no share, and can
        pick any project.

        The administration budget and the projects of the provincial or cluster office are left to the planners.
        """
        if share is None:
            return True
        if self.namesake and self.namesake.uid not in share.projects:
            return False
        if self.is_led_by(share):
            return True
        has_owner = any(lead.unit or is_own_office(lead.name, self.unit) for lead in self.leads)
        return not has_owner and not is_administration_name(self.item.body.name)


def list_candidate_projects(
    source: Content, plan: Content, in_cluster_plan: Collection[str] = ()
) -> list[CandidateProject]:
    """Return the projects of the development plan `source` that can still be picked, in their order there.

    The projects `in_cluster_plan` are not due, because the cluster requests their money.
    """
    keys = source.map_projects(project_name_key)
    counts = Counter(keys.values())
    added_by_name = {
        matching_key(proposal.body.name): proposal
        for proposal in plan.every(Project)
        if proposal.uid not in source.items
    }
    unpicked = []
    for project in source.every(Project):
        key = keys[project.uid]
        namesake = added_by_name.get(key) if key and counts[key] == 1 else None
        if project.uid not in plan.items and not (namesake and request_of(namesake.body).from_plan):
            candidate = _build_candidate(source, project, plan.frame.fiscal_year, namesake)
            if project.uid in in_cluster_plan:
                candidate = replace(candidate, needs_money_this_year=False, is_in_cluster_plan=True)
            unpicked.append(candidate)
    return unpicked


def propose_from_plan(uow: UnitOfWork, plan_key: str, uids: Collection[str]) -> int:
    """Propose projects of the development plan, and return how many had not been picked before.

    Raises:
        PlanNotFound: One of the projects is not in the development plan.
        NotAuthorized: A project belongs to another office, or the office is not being asked for proposals.
    """
    document = lock_for_proposals(uow, plan_key)
    selected_uids = set(uids)
    edition = find_source_edition(uow.session, document)
    source = edition.content(uow.session) if edition else None
    if source is None or not selected_uids <= {project.uid for project in source.every(Project)}:
        raise PlanNotFound("Expected projects of the development plan, but got others.", plan=plan_key)
    add_missing_issues(uow, document, source)
    batch = ProjectBatch(uow, plan_key)
    plan = get_working_content(uow.session, document)
    chosen = [candidate for candidate in list_candidate_projects(source, plan) if candidate.item.uid in selected_uids]
    if not all(candidate.is_open_to(batch.share) for candidate in chosen):
        raise NotAuthorized("Expected this office's projects, but got another office's.", act="write_content")
    batch.write(
        item for candidate in chosen for item in _build_proposal(source, candidate, plan.frame.fiscal_year, batch.share)
    )
    return len(chosen)


def _build_candidate(
    source: Content, project: Item[Project], year: int, namesake: Item[Project] | None
) -> CandidateProject:
    activities = source.parts(project.uid, Activity)
    amounts = [money for money in requested_amounts(activities, year) if money.satang]
    level = source.frame.level
    unit_amounts = [money for money in amounts if funder_of(money.source, level) is Funder.OWN]
    ministry_amounts = [money for money in amounts if funder_of(money.source, level) is Funder.MINISTRY]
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
        unit=source.frame.unit,
    )


def _build_proposal(
    source: Content, candidate: CandidateProject, year: int, share: OfficeShare | None
) -> Iterator[Item[Body]]:
    """Yield the project and its parts for one year, or the filled-in proposal of the same name."""
    project = candidate.item
    project_set = source.parent_of(candidate.item)
    links = (*project.body.links, *(project_set.body.links if project_set else ()))
    is_administration = share is None and not candidate.ministry and is_administration_name(project.body.name)
    body = replace(
        project.body,
        links=tuple(dict.fromkeys(link for link in links if link.kind is not Kind.NEED)),
        parties=tuple(dict.fromkeys((*candidate.leads, *project.body.parties))),
        provinces=tuple(sorted(provinces_served(source, project.uid))),
        typed=_unparsed_texts_for_year(project.body, year),
        # Of the responses to automatic checks, only those about similar projects are copied.
        answers=tuple(answer for answer in project.body.answers if answer.likeness),
        stated_total=None,
        request=Request(from_plan=True, ministry=candidate.ministry, administration=is_administration),
    )
    if candidate.namesake:
        yield replace(candidate.namesake, body=_fill_from_plan(candidate.namesake.body, body))
        return
    yield Item(uid=project.uid, body=body)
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
            yield Item(uid=part.uid, parent=part.parent, body=_restrict_to_year(part.body, year))


def _fill_from_plan(proposed: Project, planned: Project) -> Project:
    """Fill the empty fields of a proposal from the development plan."""
    linked_kinds = {link.kind for link in proposed.links if link.uid}
    return replace(
        proposed,
        links=tuple(
            dict.fromkeys((*proposed.links, *(link for link in planned.links if link.kind not in linked_kinds)))
        ),
        request=replace(request_of(proposed if proposed.request else planned), from_plan=True),
        **{name: getattr(proposed, name) or getattr(planned, name) for name in _FIELDS_FILLED_FROM_PLAN},
    )


def _restrict_to_year(body: Body, year: int) -> Body:
    if isinstance(body, Activity):
        body = replace(body, money=tuple(money for money in body.money if money.year == year))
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
