"""Selects the projects to search for duplicates, reads the results and compares pairs of projects.

Provinces offer projects for the joint plan of their cluster, and a search looks for similar ones. A sealed
project belongs to a submitted, read-only edition. An offer is in `VOID_OFFER_STATES` if it was withdrawn or replaced,
and `TAKEN` if the cluster has copied it into its plan.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import ColumnElement, select

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.exchange_files import incoming_label
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.editions.object_descriptions import describe_object, describe_provinces, name_of
from saanphaen.web.plans.projects.search import sealed_project_url
from saanphaen.web.plans.working_copy import Workspace
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.plans.content.models import Offer, SealedProject
from saanphaen.workflows.plans.content.objects.kinds import Activity
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.queries import (
    VOID_OFFER_STATES,
    OfferState,
    OfferWithState,
    filter_current_offers,
    indexed_projects,
    offered_content,
    offers_to,
)
from saanphaen.workflows.plans.content.offers.received_editions import received_projects
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from saanphaen.workflows.plans.content.projects.project_search import SearchSource, get_search_scope
from saanphaen.workflows.plans.content.projects.summaries import ProjectSummary, summary_of
from saanphaen.workflows.plans.content.similarity.across_plans import LocatedProject, Proximity
from saanphaen.workflows.plans.content.similarity.duplicate_search import (
    DuplicateQuery,
    SearchProgress,
    get_duplicates,
    get_search_progress,
)
from saanphaen.workflows.plans.data_requests.inputs import find_cluster
from saanphaen.workflows.plans.models import Document, ReceivedFile
from saanphaen.workflows.plans.states import PlanLevel


@dataclass(frozen=True, slots=True)
class DuplicateCandidate:
    """A project to compare with, from this plan's working copy, an offer, or a sealed or received edition."""

    project: ProjectSummary | SealedProject
    offered: OfferWithState | None = None
    source: SearchSource | None = None
    received: ReceivedFile | None = None

    @property
    def uid(self) -> str:
        """The project's UID in its own plan."""
        return self.project.uid

    @property
    def origin_label(self) -> str:
        """A label that says where the project comes from and whether a ministry funds it."""
        origin = self.source.document.title if self.source is not None else _("Project of this plan")
        if self.offered is not None:
            origin = _("Offer of the province %(name)s", name=area_name(self.offered.row.province))
        if self.received is not None:
            origin = incoming_label(self.received.kind, self.received.edition, self.received.sender)
        return str(_("%(where)s, funded by a ministry", where=origin) if self.project.ministries else origin)

    def project_url(self, workspace: Workspace) -> str:
        """Return the URL of the project's page."""
        if self.offered is not None:
            return url_for("projects.show_offer", offer_id=self.offered.row.id, **workspace.place)
        if self.source is not None and isinstance(self.project, SealedProject):
            return sealed_project_url(self.project, self.source)
        if self.received is not None:
            return url_for("plan_exchange.edition", sender=self.received.sender, to=self.uid, **workspace.place)
        return url_for("projects.overview", uid=self.uid, **workspace.place)


@dataclass(frozen=True, slots=True)
class Duplicates:
    """The likely duplicates that the search job found among the projects that the user may read.

    Until the job has finished, these are its earlier results.
    """

    progress: SearchProgress
    search_query: DuplicateQuery
    candidates_by_uid: Mapping[str, DuplicateCandidate]
    matches_by_project: Mapping[str, Sequence[tuple[str, Proximity]]]

    @classmethod
    def of_offers(
        cls,
        read: Reading,
        workspace: Workspace,
        offers: Sequence[OfferWithState],
        offered_projects: Mapping[str, SealedProject],
    ) -> Duplicates:
        """Return the duplicates of a cluster's offers.

        The candidates are the cluster's projects, the offers and the provinces' sealed or received projects.
        """
        offered = [
            DuplicateCandidate(offered_projects[offer.row.sha256], offer)
            for offer in offers
            if offer.state not in VOID_OFFER_STATES and offer.row.sha256 in offered_projects
        ]
        cluster_projects = map(DuplicateCandidate, workspace.content.map_projects(summary_of).values())
        uncopied = (
            candidate for candidate in offered if candidate.offered and candidate.offered.state is not OfferState.TAKEN
        )
        sources = _searchable_sources(read, workspace.place["cycle"])
        offered_uids = {candidate.uid for candidate in offered}
        province_sources = {
            key: source for key, source in sources.items() if source.document.level == PlanLevel.PROVINCE
        }
        sealed = (
            candidate for candidate in _sealed_candidates(read, province_sources) if candidate.uid not in offered_uids
        )
        received = (
            DuplicateCandidate(project, received=file)
            for file, projects in received_projects(read.session, workspace.document).items()
            for project in projects
            if project.uid not in offered_uids
        )
        return cls._read_results(
            read,
            workspace,
            workspace.document.unit,
            [candidate.project for candidate in offered],
            [*cluster_projects, *uncopied, *sealed, *received],
        )

    @classmethod
    def of_province(cls, read: Reading, workspace: Workspace, cluster: Document) -> Duplicates:
        """Return the duplicates of a province's projects.

        The candidates are the cluster's projects and the ministry-funded projects of the cluster's provinces.
        """
        projects = list(workspace.content.map_projects(summary_of).values())
        sources = _searchable_sources(read, "")
        neighbours = set(provinces_overlapping(cluster.unit)) - {workspace.document.unit}
        candidates = [
            *_sealed_candidates(
                read, {key: source for key, source in sources.items() if source.document.unit == cluster.unit}
            ),
            *(DuplicateCandidate(project) for project in projects if project.ministries),
            *_sealed_candidates(
                read,
                {key: source for key, source in sources.items() if source.document.unit in neighbours},
                SealedProject.ministries != "",
            ),
        ]
        return cls._read_results(read, workspace, cluster.unit, projects, candidates)

    @classmethod
    def _read_results(
        cls,
        read: Reading,
        workspace: Workspace,
        unit: str,
        projects: Sequence[ProjectSummary | SealedProject],
        candidates: Sequence[DuplicateCandidate],
    ) -> Duplicates:
        """Read the progress and results of the search that compares `projects` with `candidates`."""
        sited_projects = [LocatedProject.of(unit, project) for project in projects]
        sited_candidates = [LocatedProject.of(unit, candidate.project) for candidate in candidates]
        search_query = DuplicateQuery.of(workspace.document.id, sited_projects, sited_candidates)
        candidate_uids = {candidate.uid for candidate in candidates}
        if len(projects) == 1:
            candidate_uids.discard(projects[0].uid)
        if not projects or not candidate_uids:
            return cls(SearchProgress.READY, search_query, {}, {})  # There is no pair to compare.
        progress = (
            SearchProgress.READY
            if search_query.is_small
            else get_search_progress(read.session, search_query.document_id, search_query.sha256)
        )
        return cls(
            progress,
            search_query,
            {candidate.uid: candidate for candidate in candidates},
            get_duplicates(read.session, search_query),
        )

    def matches_of(self, uid: str, *, except_uid: str = "") -> list[tuple[DuplicateCandidate, Proximity]]:
        """Return the likely duplicates of one project, the most similar first."""
        matches = self.matches_by_project.get(uid, ())
        return [
            (self.candidates_by_uid[candidate_uid], similarity)
            for candidate_uid, similarity in matches
            if candidate_uid in self.candidates_by_uid and candidate_uid != except_uid
        ]


def duplicates_of(read: Reading, workspace: Workspace) -> Duplicates | None:
    """Return the duplicates of a cluster's offers or of a province's projects.

    The result is None for a province without a cluster plan.
    """
    if workspace.document.level == PlanLevel.CLUSTER:
        offers = list(filter_current_offers(offers_to(read.session, workspace.document)).values())
        return Duplicates.of_offers(read, workspace, offers, indexed_projects(read.session, offers))
    cluster = find_cluster(read.session, workspace.document)
    return Duplicates.of_province(read, workspace, cluster) if cluster is not None else None


def compare_project_summaries(project: ProjectSummary, candidate: DuplicateCandidate) -> list[tuple[str, str, str]]:
    """Return rows of a heading and two projects' values, for the facts that the search shows."""
    return _pair_facts(_summary_facts(project), _summary_facts(candidate.project))


def compare_offer_with_candidate(
    read: Reading, workspace: Workspace, offer: tuple[Content, Offer], candidate: DuplicateCandidate
) -> list[tuple[str, str, str]]:
    """Return rows of a heading, the offer's value and the other project's value.

    For a project of a sealed edition, only the facts that the search shows are compared.
    """
    offer_content, offer_record = offer
    offer_facts = _detailed_facts(offer_content, offer_record.uid, offer_record)
    if candidate.offered is not None:
        candidate_facts = _detailed_facts(
            offered_content(read.session, candidate.offered.row), candidate.uid, candidate.offered.row
        )
    elif candidate.source is None and candidate.received is None:
        candidate_facts = _detailed_facts(workspace.content, candidate.uid)
    else:
        candidate_facts = _summary_facts(candidate.project)
        offer_facts = {title: offer_facts.get(title, "") for title in candidate_facts}
    return _pair_facts(offer_facts, candidate_facts)


def _pair_facts(left: Mapping[str, str], right: Mapping[str, str]) -> list[tuple[str, str, str]]:
    """Join two projects' facts by heading, omitting those that are empty on both sides."""
    rows = ((title, left.get(title, ""), right.get(title, "")) for title in {**left, **right})
    return [row for row in rows if row[1] or row[2]]


def _summary_facts(summary: ProjectSummary | SealedProject) -> dict[str, str]:
    return {
        _("Name of the project"): summary.name,
        _("Project location"): summary.places,
        _("Office in charge"): summary.leads,
        _("Ministry funding"): summary.ministries,
        _("Total (baht)"): format_baht(summary.satang),
    }


def _detailed_facts(content: Content, uid: str, offer: Offer | None = None) -> dict[str, str]:
    project = content.items[uid]
    money = content.money(uid)
    summary = content.map_projects(summary_of)[uid]
    facts: dict[str, str] = {
        **_summary_facts(summary),
        _("Provinces that it serves"): describe_provinces(
            (*summary.areas, *(offer.provinces.split() if offer else ()))
        ),
        _("Amounts that could not be read"): str(unread_amounts(content, uid) or ""),
        _("Budget by year"): "\n".join(f"{year_label(year)}: {format_baht(satang)}" for year, satang in money.items()),
        _("Main activity"): "\n".join(map(name_of, content.parts(uid, Activity))),
    }
    for title, text in describe_object(content, project, with_parts=False).facts:
        facts.setdefault(str(title), text)
    return facts


def _searchable_sources(read: Reading, cycle: str) -> dict[str, SearchSource]:
    return get_search_scope(read.session, user_visibility(), current_user.actor.capacity, cycle=cycle).sources


def _sealed_candidates(
    read: Reading, sources: Mapping[str, SearchSource], *conditions: ColumnElement[bool]
) -> Iterator[DuplicateCandidate]:
    query = select(SealedProject).where(SealedProject.sha256.in_(sources), *conditions)
    projects = read.session.scalars(query.order_by(SealedProject.sha256, SealedProject.position)) if sources else ()
    return (DuplicateCandidate(project, source=sources[project.sha256]) for project in projects)
