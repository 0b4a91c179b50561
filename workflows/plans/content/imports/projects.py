"""Projects as lines of a list: which one a line means, its cells, and what the line does to it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterator, Sequence
from dataclasses import replace
from functools import cached_property
from heapq import nlargest
from itertools import chain, islice
from operator import itemgetter
from typing import Any, Final, TypeVar

from workflows.imports.readers.findings import Code
from workflows.plans.content.imports.lines import MONEY, Doubt, Guess, Line, Outcome, Value, compared
from workflows.plans.content.imports.project_money import money_cells, with_money
from workflows.plans.content.objects.kinds import BODIES, Activity, Project, ProjectSet
from workflows.plans.content.objects.name_matching import Names, Surroundings, is_of_the_plan, key_of
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.unmatched_names import objects_for
from workflows.plans.content.objects.values import Kind, Link, Part, Party, Place
from workflows.plans.content.project_reader.duplicates import asked_by_year
from workflows.plans.content.project_reader.headings import BRIEF, POINT
from workflows.plans.content.projects.coordinates import point_words, read_point
from workflows.plans.content.similarity.similar_names import bits_of, may_be_renamed, name_other_villages, triples_of
from workflows.plans.content.storage.working_copy import new_uid

T = TypeVar("T")
B = TypeVar("B", Project, Activity)
_Traits = tuple[Item[Project], str | None, frozenset[tuple[int, object]], int]
"""A project with its area, its money and the bits of its name."""

_LINKED: Final = (Kind.ISSUE, Kind.PROGRAMME, Kind.GUIDELINE, Kind.INDICATOR)
_MOST_RANKED: Final = 300
_MOST_COMPARED: Final = 10
_LONGEST_CELL: Final = 32_000
"""A spreadsheet would cut a longer text."""


def project_cells(content: Content, project: Item[Project]) -> dict[str, Value]:
    """Return a project as the cells of its line; several names in one cell stand below each other."""
    body, above = project.body, content.above(project)
    links = {
        str(kind): "\n".join(_link_name(content, link) for link in body.links if link.kind is kind) for kind in _LINKED
    }
    return {
        "set": above.body.name if above is not None else None,
        "name": body.name,
        **links,
        "unit": "\n".join(_party_name(party) for party in body.parties if party.part is Part.LEADS),
        "place": "\n".join(map(place_name, body.places)),
        **{name: text for name in BRIEF if len(text := getattr(body, name)) <= _LONGEST_CELL},
        **money_cells(body, content.parts(project.uid, Activity)),
    }


def place_name(place: Place) -> str:
    """Return what a list writes for a place."""
    return place.text or place.area or ""


class ProjectLines:
    """Lays lines beside the projects of a plan."""

    def __init__(self, content: Content, around: Surroundings, confirmed: Collection[str] = ()) -> None:
        self._content = content
        self._confirmed = confirmed
        self._around = around
        self._sets = {key_of(one.body.name): one for one in reversed(content.every(ProjectSet))}
        self._named: defaultdict[str, list[Item[Project]]] = defaultdict(list)
        for project in content.every(Project):
            self._named[key_of(project.body.name)].append(project)
        self._names = {
            kind: Names([one for one in content.every(BODIES[kind]) if is_of_the_plan(content, one)])
            for kind in _LINKED
        }
        self.lacking = [kind for kind in _LINKED if kind is not Kind.INDICATOR and not objects_for(content, kind)]
        """The kinds of which the plan has none: no name of them can be known, so that is no doubt of a line."""
        links = (link for project in content.every(Project) for link in project.body.links)
        self._guidelines = {key_of(link.typed) for link in links if link.kind is Kind.GUIDELINE and link.uid}

    def sorted(self, line: Line) -> Line:
        """Return a line whose programme stands as its guideline where it is one: offices write either there."""
        text = line.text(Kind.PROGRAMME)
        if not text or Kind.GUIDELINE in line.cells or self._names[Kind.PROGRAMME].find(text)[0] is not None:
            return line
        found, is_guessed = self._names[Kind.GUIDELINE].find(text)
        if key_of(text) not in self._guidelines and (found is None or is_guessed):
            return line
        cells = {str(Kind.GUIDELINE) if name == Kind.PROGRAMME else name: value for name, value in line.cells.items()}
        return replace(line, cells=cells)

    def meant(self, line: Line) -> list[Item[Project]]:
        """Return the projects that a line may be: of its name and place. The same works elsewhere are another."""
        place, spellings = line.text("place"), self._spellings(line)
        there = [(one, _place_key(one)) for one in self._named[key_of(line.text("name"))]]
        return [one for one, its in there if its in spellings] or [one for one, its in there if not (its and place)]

    def namesakes(self, line: Line) -> list[Item[Project]]:
        """Return the projects of a line's name, wherever they are, but for those of another office than it names."""
        named = self._named[key_of(line.text("name"))]
        office = self._around.office(line.text("unit")) if named and line.text("unit") else None
        leads = ({its.unit for its in one.body.parties if its.part is Part.LEADS and its.unit} for one in named)
        return [one for one, its in zip(named, leads, strict=True) if not (office and its) or office in its]

    def renamed(self, line: Line, but: Collection[str]) -> Iterator[Item[Project]]:
        """Yield the projects of a line's place and office that have a like name, or its money in several years.

        Without a place, a similar name counts only together with the same money.
        """
        money, name = asked_by_year(line.of_years(MONEY)), line.text("name")
        for place in sorted(its for its in self._spellings(line) if its in self._alike):
            bits, near = bits_of(triples_of(name)), chain(self._alike.get((place, money), ()), self._alike[place])
            free = islice((traits for traits in near if traits[0].uid not in but), _MOST_RANKED)
            there = {
                one.uid: (len(money & its) > 1, (bits & its_bits).bit_count(), its == money, one)
                for one, area, its, its_bits in free
                if place or area == line.area
            }.values()
            for shares_years, _alike, is_equal, one in nlargest(_MOST_COMPARED, there, key=itemgetter(0, 1, 2)):
                old = one.body.name
                is_supported = (
                    (is_equal or not name_other_villages(old, name)) if place or line.area else is_equal and bool(money)
                )
                may_be = shares_years or (is_supported and may_be_renamed(old, name))
                if may_be and "unit" not in self.outcome(line, one).changed:
                    yield one

    @cached_property
    def _alike(self) -> dict[Hashable, list[_Traits]]:
        """The projects by place, and by place and money."""
        found: dict[Hashable, list[_Traits]] = {}
        for one in self._content.every(Project):
            area, money = next((its.area for its in one.body.places), None), asked_by_year(self._content.money(one.uid))
            place, traits = _place_key(one), (one, area, money, bits_of(triples_of(one.body.name)))
            for key in (place, (place, money)):
                found.setdefault(key, []).append(traits)
        return found

    def _spellings(self, line: Line) -> set[str]:
        return {key_of(line.text("place")), key_of(self._around.spelt(line.text("place")))}

    def outcome(self, line: Line, known: Item[Project] | None) -> Outcome:
        """Return what a line does to a project, or makes as a new one."""
        project = known or Item(uid=new_uid(), body=Project())
        outcome = Outcome(project.uid, project_cells(self._content, known) if known else {})
        body, parent = project.body, project.parent
        if (named := line.text("set")) and key_of(named) != key_of(str(outcome.before.get("set") or "")):
            gathering = self._sets.setdefault(key_of(named), Item(uid=new_uid(), body=ProjectSet(name=named)))
            parent = gathering.uid
            outcome.items.append(gathering)
            outcome.changed.add("set")
        for text in ("name", *BRIEF):
            if line.text(text) and compared(line.text(text)) != compared(getattr(body, text)):
                said: dict[str, Any] = {text: line.text(text)}
                body = replace(body, **said)
                outcome.changed.add(text)
        for name in _LINKED:
            body = self._linked(line, name, body, outcome)
        body = _with_point(line, self.with_office_and_place(line, body, outcome), outcome)
        activities = self._content.parts(project.uid, Activity)
        body, activity = with_money(line, body, activities, outcome)
        outcome.items.append(replace(project, body=body, parent=parent))
        if len(activities) == 1:
            outcome.items.append(replace(activities[0], body=activity))
        elif activity.money:
            outcome.items.append(Item(uid=new_uid(), body=activity, parent=project.uid))
        return outcome

    def with_office_and_place(self, line: Line, body: B, outcome: Outcome) -> B:
        """Return a project or an activity with the offices and places that a line names."""
        return self._placed(line, self._led(line, body, outcome), outcome)

    def _linked(self, line: Line, name: Kind, body: Project, outcome: Outcome) -> Project:
        had = [link for link in body.links if link.kind is name]

        def link(typed: str, known: Link | None) -> Link:
            if known is not None and known.uid in self._content.items:
                return known
            found, is_guessed = self._names[name].find(typed)
            if found is None and name is Kind.PROGRAMME and Kind.GUIDELINE not in line.cells:
                found, is_guessed = self._names[Kind.GUIDELINE].find(typed)
            if found is None:
                if name is not Kind.INDICATOR and name not in self.lacking:  # an indicator is the project's own
                    outcome.doubts[name] = (Doubt.KEPT_AS_TYPED, "")
                return known or Link(kind=name, typed=typed)
            same, guess = (
                next((one for one in had if one.uid == found.uid), None),
                Guess(name, typed, found.uid, found.body.name),
            )
            if is_guessed and same is None and not outcome.accepts(guess, self._confirmed):
                return known or Link(kind=name, typed=typed)
            return same or Link(kind=found.body.kind, uid=found.uid, typed=typed, reason=known.reason if known else "")

        links = _listed(line, name, had, lambda one: (_link_name(self._content, one), one.typed), link, outcome=outcome)
        others = [one for one in body.links if one not in had]
        served = {one.uid for one in others if one.uid}
        return (
            body if links == had else replace(body, links=(*others, *(one for one in links if one.uid not in served)))
        )

    def _led(self, line: Line, body: B, outcome: Outcome) -> B:
        had: list[Party] = [party for party in body.parties if party.part is Part.LEADS]

        def party(typed: str, known: Party | None) -> Party:
            found = known if known and known.unit else Party(name=typed, unit=self._around.office(typed))
            if found.unit is None:
                outcome.doubts["unit"] = (Doubt.KEPT_AS_TYPED, "")
                return known or found
            return next((one for one in had if one.unit == found.unit), found)

        leads: list[Party] = _listed(line, "unit", had, lambda one: (_party_name(one),), party, outcome=outcome)
        return (
            body if leads == had else replace(body, parties=(*leads, *(one for one in body.parties if one not in had)))
        )

    def _placed(self, line: Line, body: B, outcome: Outcome) -> B:
        def place(typed: str, known: Place | None) -> Place:
            if known is not None and known.area:
                return known
            found, doubt = self._around.place(typed)
            found = replace(found, text=self._around.spelt(typed))
            same = next((one for one in body.places if (one.text, one.area) == (found.text, found.area)), None)
            guess = Guess("place", typed, found.area, found.area) if doubt and found.area and same is None else None
            if doubt is Code.UNKNOWN_AREA:
                outcome.doubts["place"] = (Doubt.KEPT_AS_TYPED, "")
            elif guess and not outcome.accepts(guess, self._confirmed):
                return known or self._around.sure_place(typed)
            return replace(known, text=found.text, area=found.area) if known is not None else same or found

        places = _listed(line, "place", body.places, lambda one: (place_name(one),), place, outcome=outcome)
        if not places and line.area:  # its name says where it is
            places = [Place(area=line.area)]
            outcome.changed.add("place")
        return replace(body, places=tuple(places))


def _place_key(project: Item[Project]) -> str:
    return key_of(" ".join(one.text for one in project.body.places))


def _with_point(line: Line, body: Project, outcome: Outcome) -> Project:
    """Give the coordinates of a line to the first place of its project."""
    if not line.text(POINT):
        return body
    first, point = next(iter(body.places), Place()), read_point(line.text(POINT))
    outcome.before = {**outcome.before, POINT: point_words(first)}
    if point is None:
        outcome.doubts[POINT] = (Doubt.NO_POINT, "")
    if point is None or point == (first.latitude, first.longitude):
        return body
    outcome.changed.add(POINT)
    return replace(body, places=(replace(first, latitude=point[0], longitude=point[1]), *body.places[1:]))


def _listed(
    line: Line,
    name: str,
    had: Sequence[T],
    called: Callable[[T], Sequence[str]],
    make: Callable[[str, T | None], T],
    *,
    outcome: Outcome,
) -> list[T]:
    """Return what a cell lists, a name a line; `make` gets the one that had it already. An empty cell keeps all.

    So does a cell of an office's list that names nothing new; only in a workbook of ours is a name taken out.
    """
    text = line.text(name)
    if not text:
        return list(had)
    known = {key_of(typed): one for one in had for typed in called(one) if typed}
    is_known = line.uid is None and all(key_of(typed) in known for typed in text.split("\n"))
    if is_known or compared(text) == compared(outcome.before.get(name)):
        listed = [make(called(one)[0], one) if called(one)[0] else one for one in had]
    else:
        listed = [make(typed, known.get(key_of(typed))) for typed in map(str.strip, text.split("\n")) if typed]
    if listed != list(had):
        outcome.changed.add(name)
    return listed


def _link_name(content: Content, link: Link) -> str:
    linked = content.linked(link)
    return linked.body.name if linked is not None else link.typed


def _party_name(party: Party) -> str:
    return party.name or party.unit or ""
