"""Among which projects likely duplicates are sought, what the job has found, and two of them fact by fact."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import ColumnElement, select

from web.core.composition import Reading
from web.core.permissions.visibility import sight
from web.core.text.areas import area_name
from web.core.text.imports.spreadsheets import year_words
from web.plans.editions.object_descriptions import name_of, province_words, told
from web.plans.projects.search import address_of
from web.plans.working_copy import Workspace
from workflows.core.money import format_baht
from workflows.organization.geography import provinces_around
from workflows.plans.content.models import Offer, SealedProject
from workflows.plans.content.objects.kinds import Activity
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.offers.queries import VOID, Offered, State, counting, lines_of, offers_to, sealed_with
from workflows.plans.content.projects.budget_totals import unread_amounts
from workflows.plans.content.projects.project_search import Source, searched_by
from workflows.plans.content.projects.summaries import Summary, summary_of
from workflows.plans.content.similarity.across_plans import Near, Sited
from workflows.plans.content.similarity.duplicate_search import Progress, Question, found_for, progress_of
from workflows.plans.data_requests.inputs import find_cluster
from workflows.plans.models import Document
from workflows.plans.states import Level


@dataclass(frozen=True, slots=True)
class Other:
    """A project of the own working copy, of an offer, or of a sealed edition."""

    line: Summary | SealedProject
    offered: Offered | None = None
    source: Source | None = None

    @property
    def uid(self) -> str:
        """That in its own plan."""
        return self.line.uid

    @property
    def whose(self) -> str:
        """Where it stands, and that a ministry is to pay."""
        where = self.source.document.title if self.source is not None else _("Project of this plan")
        if self.offered is not None:
            where = _("Offer of the province %(name)s", name=area_name(self.offered.row.province))
        return str(_("%(where)s, funded by a ministry", where=where) if self.line.ministries else where)

    def address(self, space: Workspace) -> str:
        """Return its page."""
        if self.offered is not None:
            return url_for("projects.show_offer", offer_id=self.offered.row.id, **space.place)
        if self.source is not None and isinstance(self.line, SealedProject):
            return address_of(self.line, self.source)
        return url_for("projects.show", uid=self.uid, **space.place)


@dataclass(frozen=True, slots=True)
class Duplicates:
    """What the job has found among the projects that the signed-in person reads; until it is ready, what it had."""

    progress: Progress
    question: Question
    others: Mapping[str, Other]
    found: Mapping[str, Sequence[tuple[str, Near]]]

    @classmethod
    def of_offers(
        cls, read: Reading, space: Workspace, offers: Sequence[Offered], lines: Mapping[str, SealedProject]
    ) -> Duplicates:
        """Return those of a cluster's offers: among its projects, the offers, and its provinces' sealed projects."""
        offered = [
            Other(lines[one.row.sha256], one) for one in offers if one.state not in VOID and one.row.sha256 in lines
        ]
        own = map(Other, space.content.of_projects(summary_of).values())
        uncopied = (one for one in offered if one.offered and one.offered.state is not State.TAKEN)
        sources, known = _sources(read, space.place["cycle"]), {one.uid for one in offered}
        among = {key: one for key, one in sources.items() if one.document.level == Level.PROVINCE}
        sealed = (one for one in _sealed(read, among) if one.uid not in known)
        return cls._of(read, space, space.document.unit, [one.line for one in offered], [*own, *uncopied, *sealed])

    @classmethod
    def of_province(cls, read: Reading, space: Workspace, cluster: Document) -> Duplicates:
        """Return those of its projects: among its cluster's, and the ministries' in the plans of that area."""
        own, sources = list(space.content.of_projects(summary_of).values()), _sources(read, "")
        neighbours = set(provinces_around(cluster.unit)) - {space.document.unit}
        others = [
            *_sealed(read, {key: one for key, one in sources.items() if one.document.unit == cluster.unit}),
            *(Other(one) for one in own if one.ministries),
            *_sealed(
                read,
                {key: one for key, one in sources.items() if one.document.unit in neighbours},
                SealedProject.ministries != "",
            ),
        ]
        return cls._of(read, space, cluster.unit, own, others)

    @classmethod
    def _of(
        cls, read: Reading, space: Workspace, unit: str, own: Sequence[Summary | SealedProject], others: Sequence[Other]
    ) -> Duplicates:
        sides = ([Sited.of(unit, one) for one in side] for side in (own, [one.line for one in others]))
        question = Question.of(space.document.id, *sides)
        if not own or not {one.uid for one in others} - ({own[0].uid} if len(own) == 1 else set()):
            return cls(Progress.READY, question, {}, {})  # there is no pair
        progress = progress_of(read.session, question.document_id, question.sha256)
        return cls(progress, question, {one.uid: one for one in others}, found_for(read.session, question))

    def of(self, uid: str, *, but: str = "") -> list[tuple[Other, Near]]:
        """Return those of one project, the nearest first."""
        found = self.found.get(uid, ())
        return [(self.others[other], near) for other, near in found if other in self.others and other != but]


def duplicates_of(read: Reading, space: Workspace) -> Duplicates | None:
    """Return those of a cluster's offers, or of a province's projects; None for a province without a cluster."""
    if space.document.level == Level.CLUSTER:
        offers = list(counting(offers_to(read.session, space.document)).values())
        return Duplicates.of_offers(read, space, offers, lines_of(read.session, offers))
    cluster = find_cluster(read.session, space.document)
    return Duplicates.of_province(read, space, cluster) if cluster is not None else None


def lines_beside(own: Summary, other: Other) -> list[tuple[str, str, str]]:
    """Return each heading with what a search tells of two projects."""
    return _paired(_of_line(own), _of_line(other.line))


def beside(read: Reading, space: Workspace, offer: tuple[Content, Offer], other: Other) -> list[tuple[str, str, str]]:
    """Return each heading with what an offer and another project say; of a sealed edition only what a search tells."""
    sealed, row = offer
    own = _facts(sealed, row.uid, row)
    if other.offered is not None:
        its = _facts(sealed_with(read.session, other.offered.row), other.uid, other.offered.row)
    elif other.source is None:
        its = _facts(space.content, other.uid)
    else:
        its = _of_line(other.line)
        own = {title: own.get(title, "") for title in its}
    return _paired(own, its)


def _paired(own: Mapping[str, str], its: Mapping[str, str]) -> list[tuple[str, str, str]]:
    said = ((title, own.get(title, ""), its.get(title, "")) for title in {**own, **its})
    return [one for one in said if one[1] or one[2]]


def _of_line(line: Summary | SealedProject) -> dict[str, str]:
    return {
        _("Name of the project"): line.name,
        _("Project location"): line.places,
        _("Office in charge"): line.leads,
        _("Ministry funding"): line.ministries,
        _("Total (baht)"): format_baht(line.satang),
    }


def _facts(content: Content, uid: str, offer: Offer | None = None) -> dict[str, str]:
    project, money = content.items[uid], content.money(uid)
    line = content.of_projects(summary_of)[uid]
    facts: dict[str, str] = {
        **_of_line(line),
        _("Provinces that it serves"): province_words((*line.areas, *(offer.provinces.split() if offer else ()))),
        _("Amounts that could not be read"): str(unread_amounts(content, uid) or ""),
        _("Budget by year"): "\n".join(f"{year_words(year)}: {format_baht(satang)}" for year, satang in money.items()),
        _("Main activity"): "\n".join(map(name_of, content.parts(uid, Activity))),
    }
    for title, text in told(content, project, with_parts=False).facts:
        facts.setdefault(str(title), text)
    return facts


def read_of(
    read: Reading, space: Workspace, plan: Document, uids: Sequence[str]
) -> tuple[dict[str, Summary | SealedProject], int | None]:
    """Return some projects of another plan, from the newest edition that the signed-in person reads, and its number."""
    among = {key: one for key, one in _sources(read, space.place["cycle"]).items() if one.document.id == plan.id}
    lines = {one.uid: one.line for one in _sealed(read, among, SealedProject.uid.in_(uids))}
    return lines, next((one.edition for one in among.values()), None)


def _sources(read: Reading, cycle: str) -> dict[str, Source]:
    return searched_by(read.session, sight(), current_user.actor.capacity, cycle=cycle).sources


def _sealed(read: Reading, among: Mapping[str, Source], *only: ColumnElement[bool]) -> Iterator[Other]:
    wanted = select(SealedProject).where(SealedProject.sha256.in_(among), *only)
    found = read.session.scalars(wanted.order_by(SealedProject.sha256, SealedProject.position)) if among else ()
    return (Other(one, source=among[one.sha256]) for one in found)
