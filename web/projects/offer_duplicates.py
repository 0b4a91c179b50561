"""Among which projects the likely duplicates of an offer are sought, and two of them fact by fact."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import select

from web.core.composition import Reading
from web.core.visibility import sight
from web.plans.content_words import name_of, province_words, told
from web.plans.workspace import Workspace
from web.projects.search import address_of
from web.text.areas import area_name
from web.text.lists import baht, year_words
from workflows.content.across import Near, Sited, likely_duplicates
from workflows.content.kinds import Activity, Project
from workflows.content.models import Offer, SealedProject
from workflows.content.offers.queries import VOID, Offered, State, sealed_with
from workflows.content.project_search import Source, searched_by
from workflows.content.summaries import Summary, summary_of
from workflows.content.sums import unread_amounts
from workflows.content.tree import Content
from workflows.plans.models import Document
from workflows.plans.states import Level


@dataclass(frozen=True, slots=True)
class Other:
    """A project of the cluster's working copy, of an offer, or of a sealed edition."""

    line: Summary | SealedProject
    offered: Offered | None = None
    source: Source | None = None

    @property
    def uid(self) -> str:
        """That in its own plan."""
        return self.line.uid

    @property
    def whose(self) -> str:
        """Where it stands."""
        if self.offered is not None:
            return str(_("Offer of the province %(name)s", name=area_name(self.offered.row.province)))
        return self.source.document.title if self.source is not None else str(_("Project of this plan"))

    def address(self, space: Workspace) -> str:
        """Return its page."""
        if self.offered is not None:
            return url_for("projects.show_offer", offer_id=self.offered.row.id, **space.place)
        if self.source is not None and isinstance(self.line, SealedProject):
            return address_of(self.line, self.source)
        return url_for("projects.show", uid=self.uid, **space.place)


@dataclass(frozen=True, slots=True)
class Pool:
    """Projects in the area of a cluster that the signed-in person reads."""

    unit: str
    others: Sequence[Other]

    @classmethod
    def around(
        cls, read: Reading, space: Workspace, offers: Sequence[Offered], lines: Mapping[str, SealedProject],
        *, but: str = "",
    ) -> Pool:  # fmt: skip
        """Return for a cluster its own projects, the offers, and the sealed projects of its provinces; each once."""
        content, cycle = space.content, space.place["cycle"]
        own = [Other(one) for one in content.of_projects(summary_of).values() if one.uid != but]
        offers = [one for one in offers if one.state not in VOID]
        copied = {one.row.uid for one in offers if one.state is State.TAKEN and one.row.into in content.items}
        offered = [Other(lines[one.row.sha256], one) for one in offers if one.row.sha256 in lines]
        among = {key: one for key, one in _sources(read, cycle).items() if one.document.level == Level.PROVINCE}
        known = {one.row.uid for one in offers}
        sealed = [one for one in _sealed(read, among) if one.uid not in known]
        return cls(space.document.unit, [*own, *(one for one in offered if one.uid not in copied), *sealed])

    @classmethod
    def of_cluster(cls, read: Reading, cluster: Document) -> Pool:
        """Return for a province the projects of the newest edition of its cluster that it reads."""
        among = {key: one for key, one in _sources(read, "").items() if one.document.unit == cluster.unit}
        return cls(cluster.unit, list(_sealed(read, among)))

    def likely(self, projects: Sequence[Summary | SealedProject]) -> list[list[tuple[Other, Near]]]:
        """Return the likely duplicates of each of some projects."""
        own, others = (
            [Sited.of(self.unit, one) for one in its] for its in (projects, [one.line for one in self.others])
        )
        return [[(self.others[at], near) for at, near in found] for found in likely_duplicates(own, others)]


def beside(read: Reading, space: Workspace, offer: tuple[Content, Offer], other: Other) -> list[tuple[str, str, str]]:
    """Return each heading with what an offer and another project say; of a sealed edition only what a search tells."""
    sealed, row = offer
    own = _facts(sealed, row.uid, row)
    if other.offered is not None:
        its = _facts(sealed_with(read.session, other.offered.row), other.uid, other.offered.row)
    elif other.source is None:
        its = _facts(space.content, other.uid)
    else:
        line = other.line
        its = {_("Name of the project"): line.name, _("Total (baht)"): baht(line.satang)}
        its |= {_("Place of the project"): line.places, _("Office in charge"): line.leads}
        own = {title: own.get(title, "") for title in its}
    said = ((title, own.get(title, ""), its.get(title, "")) for title in own | its)
    return [one for one in said if one[1] or one[2]]


def _facts(content: Content, uid: str, offer: Offer | None = None) -> dict[str, str]:
    project, money = content.items[uid], content.money(uid)
    (line,) = (summary_of(content, one) for one in content.every(Project) if one.uid == uid)
    facts: dict[str, str] = {
        _("Name of the project"): line.name,
        _("Provinces that it serves"): province_words((*line.areas, *(offer.provinces.split() if offer else ()))),
        _("Place of the project"): line.places,
        _("Office in charge"): line.leads,
        _("Total (baht)"): baht(line.satang),
        _("Amounts that could not be read"): str(unread_amounts(content, uid) or ""),
        _("Money by year"): "\n".join(f"{year_words(year)}: {baht(satang)}" for year, satang in money.items()),
        _("Main activity"): "\n".join(map(name_of, content.parts(uid, Activity))),
    }
    for title, text in told(content, project, with_parts=False).facts:
        facts.setdefault(str(title), text)
    return facts


def _sources(read: Reading, cycle: str) -> dict[str, Source]:
    return searched_by(read.session, sight(), current_user.actor.capacity, cycle=cycle).sources


def _sealed(read: Reading, among: Mapping[str, Source]) -> Iterator[Other]:
    wanted = select(SealedProject).where(SealedProject.sha256.in_(among))
    found = read.session.scalars(wanted.order_by(SealedProject.sha256, SealedProject.position)) if among else ()
    return (Other(one, source=among[one.sha256]) for one in found)
