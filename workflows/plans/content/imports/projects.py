"""Converts projects to list rows, matches imported rows to projects and calculates their changes.

The cell `unit` names the lead office, and `set` the group of projects to which a project belongs. A guess is an
uncertain match of a name, which is applied only if its key is in `confirmed`. A `Doubt` marks a cell for review.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from functools import cache
from typing import Any, Final, TypeVar

from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.readers.kinds.projects.headings import BRIEF_FIELDS, POINT, STRATEGY
from saanphaen.workflows.plans.content.imports.lines import (
    ACTIVITIES,
    Doubt,
    Guess,
    ListRow,
    RowOutcome,
    Value,
    comparable_text,
)
from saanphaen.workflows.plans.content.imports.listed_activities import apply_activity_rows
from saanphaen.workflows.plans.content.imports.project_money import (
    SOURCE,
    money_cells,
    overwrite_divided_money,
    with_money,
)
from saanphaen.workflows.plans.content.imports.strategies import STRATEGY_TREE, StrategyMatcher
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Activity, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.name_matching import (
    NameIndex,
    OfficeAndAreaMatcher,
    is_link_target,
    matching_key,
)
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.unmatched_names import link_targets_for
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Part, Party, Place
from saanphaen.workflows.plans.content.projects.coordinates import format_coordinates, read_point
from saanphaen.workflows.plans.content.storage.working_copy import new_uid
from saanphaen.workflows.plans.references.models import TreeNode

T = TypeVar("T")
B = TypeVar("B", Project, Activity)

_LINK_KINDS: Final = (Kind.ISSUE, Kind.PROGRAMME, Kind.GUIDELINE, Kind.INDICATOR)
_MAX_CELL_LENGTH: Final = 32_000
"""A spreadsheet would cut a longer text."""


def project_cells(content: Content, project: Item[Project]) -> dict[str, Value]:
    """Return the cells of a project's row. Several names in one cell are separated by line breaks."""
    body = project.body
    parent = content.parent_of(project)
    links = {
        str(kind): "\n".join(_link_name(content, link) for link in body.links if link.kind is kind)
        for kind in _LINK_KINDS
    }
    return {
        "set": parent.body.name if parent is not None else None,
        "name": body.name,
        **links,
        "unit": "\n".join(_party_name(party) for party in body.parties if party.part is Part.LEADS),
        "place": "\n".join(map(place_name, body.places)),
        **{name: text for name in BRIEF_FIELDS if len(text := getattr(body, name)) <= _MAX_CELL_LENGTH},
        **money_cells(body, content.parts(project.uid, Activity)),
    }


def place_name(place: Place) -> str:
    """Return the text that represents a place in a list."""
    return place.text or place.area or ""


class ProjectRowMatcher:
    """Matches imported rows to the projects of a plan and calculates what each row changes."""

    def __init__(
        self,
        content: Content,
        office_and_area_matcher: OfficeAndAreaMatcher,
        confirmed: Collection[str] = (),
        strategies: Sequence[TreeNode] | None = None,
    ) -> None:
        self._match_strategies = cache(StrategyMatcher(strategies).match)
        self._content = content
        self._confirmed = confirmed
        self._offices_and_areas = office_and_area_matcher
        self._sets = {
            matching_key(project_set.body.name): project_set for project_set in reversed(content.every(ProjectSet))
        }
        self._projects_by_name: defaultdict[str, list[Item[Project]]] = defaultdict(list)
        for project in content.every(Project):
            self._projects_by_name[matching_key(project.body.name)].append(project)
        self._names = {
            kind: NameIndex(
                [
                    content_object
                    for content_object in content.every(BODIES[kind])
                    if is_link_target(content, content_object)
                ]
            )
            for kind in _LINK_KINDS
        }
        self.missing_kinds = [
            kind for kind in _LINK_KINDS if kind is not Kind.INDICATOR and not link_targets_for(content, kind)
        ]
        """The kinds of object that the plan lacks. No name of such a kind can match, so rows are not flagged for it."""
        links = (link for project in content.every(Project) for link in project.body.links)
        self._guidelines = {matching_key(link.typed) for link in links if link.kind is Kind.GUIDELINE and link.uid}

    def reclassify_programme(self, row: ListRow) -> ListRow:
        """Return the row with its programme cell moved to the guideline cell if it names a guideline.

        Offices write either a programme or a guideline in the programme column.
        """
        text = row.text(Kind.PROGRAMME)
        if not text or Kind.GUIDELINE in row.cells or self._names[Kind.PROGRAMME].find(text)[0] is not None:
            return row
        guideline, is_guessed = self._names[Kind.GUIDELINE].find(text)
        if matching_key(text) not in self._guidelines and (guideline is None or is_guessed):
            return row
        cells = {str(Kind.GUIDELINE) if name == Kind.PROGRAMME else name: value for name, value in row.cells.items()}
        return replace(row, cells=cells)

    def matching_items(self, row: ListRow) -> list[Item[Project]]:
        """Return the projects with a row's name and place.

        The same name in another place is a different project. If no place matches, a project matches when it or the row
        has no place.
        """
        place = row.text("place")
        spellings = self._spellings(row)
        candidates = [
            (project, _place_key(project)) for project in self._projects_by_name[matching_key(row.text("name"))]
        ]
        in_same_place = [project for project, place_key in candidates if place_key in spellings]
        return in_same_place or [project for project, place_key in candidates if not (place_key and place)]

    def _spellings(self, row: ListRow) -> set[str]:
        """Return the matching keys of a row's place, as typed and as the register spells it."""
        return {
            matching_key(row.text("place")),
            matching_key(self._offices_and_areas.correct_spelling(row.text("place"))),
        }

    def outcome(self, row: ListRow, existing: Item[Project] | None) -> RowOutcome:
        """Return the changes that a row makes to an existing project, or the new project that it creates."""
        project = existing or Item(uid=new_uid(), body=Project())
        outcome = RowOutcome(project.uid, project_cells(self._content, existing) if existing else {})
        body = project.body
        parent = project.parent
        if (set_name := row.text("set")) and matching_key(set_name) != matching_key(
            str(outcome.before.get("set") or "")
        ):
            project_set = self._sets.setdefault(
                matching_key(set_name), Item(uid=new_uid(), body=ProjectSet(name=set_name))
            )
            parent = project_set.uid
            outcome.items.append(project_set)
            outcome.changed.add("set")
        for field_name in ("name", *BRIEF_FIELDS):
            if row.text(field_name) and comparable_text(row.text(field_name)) != comparable_text(
                getattr(body, field_name)
            ):
                changes: dict[str, Any] = {field_name: row.text(field_name)}
                body = replace(body, **changes)
                outcome.changed.add(field_name)
        for kind in _LINK_KINDS:
            body = self._with_links(row, kind, body, outcome)
        body = _with_point(row, self.with_office_and_place(row, body, outcome), outcome)
        body = self._with_strategies(row, body, outcome)
        activities = self._content.parts(project.uid, Activity)
        if ACTIVITIES in row.cells:
            activities = apply_activity_rows(row, activities, outcome, self.with_office_and_place)
            # The activities have taken the row's source and amounts, so only its total is left to compare.
            body, _activity = with_money(replace(row, cells={**row.cells, SOURCE: None}), body, activities, outcome)
            outcome.items += [replace(project, body=body, parent=parent), *activities]
            return outcome
        activities = overwrite_divided_money(row, activities, outcome)
        body, activity = with_money(row, body, activities, outcome)
        outcome.items.append(replace(project, body=body, parent=parent))
        if len(activities) == 1:
            outcome.items.append(replace(activities[0], body=activity))
        elif activities:
            outcome.items += activities
        elif activity.money:
            outcome.items.append(Item(uid=new_uid(), body=activity, parent=project.uid))
        if "name" in outcome.changed:
            _rename_activities(activities, project.body.name, body.name, outcome)
        return outcome

    def with_office_and_place(self, row: ListRow, body: B, outcome: RowOutcome) -> B:
        """Return a project or an activity with the offices and places that a row names."""
        return self._with_places(row, self._with_lead_offices(row, body, outcome), outcome)

    def _with_links(self, row: ListRow, kind: Kind, body: Project, outcome: RowOutcome) -> Project:
        """Return the project with the links of one kind that a row names."""
        old_links = [link for link in body.links if link.kind is kind]

        def resolve_link(typed: str, existing: Link | None) -> Link:
            if existing is not None and existing.uid in self._content.items:
                return existing
            target, is_guessed = self._names[kind].find(typed)
            if target is None and kind is Kind.PROGRAMME and Kind.GUIDELINE not in row.cells:
                target, is_guessed = self._names[Kind.GUIDELINE].find(typed)
            if target is None:
                # an unmatched indicator belongs to the project
                if kind is not Kind.INDICATOR and kind not in self.missing_kinds:
                    outcome.doubts[kind] = (Doubt.KEPT_AS_TYPED, "")
                return existing or Link(kind=kind, typed=typed)
            same_link = next((link for link in old_links if link.uid == target.uid), None)
            guess = Guess(kind, typed, target.uid, target.body.name)
            if is_guessed and same_link is None and not outcome.accepts(guess, self._confirmed):
                return existing or Link(kind=kind, typed=typed)
            return same_link or Link(
                kind=target.body.kind, uid=target.uid, typed=typed, reason=existing.reason if existing else ""
            )

        links = _resolve_cell_names(
            row,
            kind,
            old_links,
            lambda link: (_link_name(self._content, link), link.typed),
            resolve_link,
            outcome=outcome,
        )
        other_links = [link for link in body.links if link not in old_links]
        linked_uids = {link.uid for link in other_links if link.uid}
        if links == old_links:
            return body
        return replace(body, links=(*other_links, *(link for link in links if link.uid not in linked_uids)))

    def _with_strategies(self, row: ListRow, body: Project, outcome: RowOutcome) -> Project:
        """Return the project with the national strategies of a row. A cell is imported either whole or not at all."""
        if not row.text(STRATEGY):
            return body
        old = {link.node: link for link in body.alignments if link.tree == STRATEGY_TREE}
        outcome.before = {**outcome.before, STRATEGY: ", ".join(old)}
        links, unmatched = self._match_strategies(row.text(STRATEGY))
        if unmatched:
            outcome.doubts[STRATEGY] = (Doubt.NO_STRATEGY, ", ".join(unmatched))
        if unmatched or not links or {link.node for link in links} == old.keys():
            return body
        outcome.changed.add(STRATEGY)
        others = (link for link in body.alignments if link.tree != STRATEGY_TREE)
        return replace(body, alignments=(*others, *(old.get(link.node, link) for link in links)))

    def _with_lead_offices(self, row: ListRow, body: B, outcome: RowOutcome) -> B:
        old_leads: list[Party] = [party for party in body.parties if party.part is Part.LEADS]

        def resolve_party(typed: str, existing: Party | None) -> Party:
            resolved = (
                existing
                if existing and existing.unit
                else Party(name=typed, unit=self._offices_and_areas.office(typed))
            )
            if resolved.unit is None:
                outcome.doubts["unit"] = (Doubt.KEPT_AS_TYPED, "")
                return existing or resolved
            return next((lead for lead in old_leads if lead.unit == resolved.unit), resolved)

        leads: list[Party] = _resolve_cell_names(
            row, "unit", old_leads, lambda lead: (_party_name(lead),), resolve_party, outcome=outcome
        )
        if leads == old_leads:
            return body
        return replace(body, parties=(*leads, *(party for party in body.parties if party not in old_leads)))

    def _with_places(self, row: ListRow, body: B, outcome: RowOutcome) -> B:
        def resolve_place(typed: str, existing: Place | None) -> Place:
            if existing is not None and existing.area:
                return existing
            resolved, doubt = self._offices_and_areas.place(typed)
            resolved = replace(resolved, text=self._offices_and_areas.correct_spelling(typed))
            same_place = next(
                (
                    old_place
                    for old_place in body.places
                    if (old_place.text, old_place.area) == (resolved.text, resolved.area)
                ),
                None,
            )
            guess = (
                Guess("place", typed, resolved.area, resolved.area)
                if doubt and resolved.area and same_place is None
                else None
            )
            if doubt is Code.UNKNOWN_AREA:
                outcome.doubts["place"] = (Doubt.KEPT_AS_TYPED, "")
            elif guess and not outcome.accepts(guess, self._confirmed):
                return existing or self._offices_and_areas.place_if_certain(typed)
            return (
                replace(existing, text=resolved.text, area=resolved.area)
                if existing is not None
                else same_place or resolved
            )

        places = _resolve_cell_names(
            row, "place", body.places, lambda old_place: (place_name(old_place),), resolve_place, outcome=outcome
        )
        # The area comes from the project's name, so it follows a corrected name.
        has_area_of_old_name = "name" in outcome.changed and [Place(area=place.area) for place in places[:1]] == places
        if row.area and (not places or (has_area_of_old_name and places[0].area != row.area)):
            places = [Place(area=row.area)]
            outcome.changed.add("place")
        return replace(body, places=tuple(places))


def _rename_activities(activities: Sequence[Item[Activity]], old_name: str, new_name: str, outcome: RowOutcome) -> None:
    """Rename the activities that have their project's old name, as the one that holds an imported budget does."""
    changed = {item.uid: item for item in outcome.items}
    for activity in activities:
        if comparable_text(activity.body.name) == comparable_text(old_name):
            item = changed.get(activity.uid, activity)
            changed[activity.uid] = replace(item, body=replace(item.body, name=new_name))
    outcome.items = list(changed.values())


def _place_key(project: Item[Project]) -> str:
    return matching_key(" ".join(place.text for place in project.body.places))


def _with_point(row: ListRow, body: Project, outcome: RowOutcome) -> Project:
    """Return the project with the row's coordinates set on its first place."""
    if not row.text(POINT):
        return body
    first_place = next(iter(body.places), Place())
    point = read_point(row.text(POINT))
    outcome.before = {**outcome.before, POINT: format_coordinates(first_place)}
    if point is None:
        outcome.doubts[POINT] = (Doubt.NO_POINT, "")
    if point is None or point == (first_place.latitude, first_place.longitude):
        return body
    outcome.changed.add(POINT)
    return replace(body, places=(replace(first_place, latitude=point[0], longitude=point[1]), *body.places[1:]))


def _resolve_cell_names(
    row: ListRow,
    name: str,
    old_entries: Sequence[T],
    names_of: Callable[[T], Sequence[str]],
    resolve: Callable[[str, T | None], T],
    *,
    outcome: RowOutcome,
) -> list[T]:
    """Return the links, offices or places that a cell lists, one name on each line.

    `resolve` receives each name and the existing entry with that name, if any. An empty cell keeps all entries. So does
    a cell in an office's own list that has no new name. Leaving a name out is enough to remove it only in an exported
    workbook.
    """
    text = row.text(name)
    if not text:
        return list(old_entries)
    entries_by_name = {matching_key(typed): entry for entry in old_entries for typed in names_of(entry) if typed}
    has_no_new_name = row.uid is None and all(matching_key(typed) in entries_by_name for typed in text.split("\n"))
    if has_no_new_name or comparable_text(text) == comparable_text(outcome.before.get(name)):
        entries = [resolve(names_of(entry)[0], entry) if names_of(entry)[0] else entry for entry in old_entries]
    else:
        entries = [
            resolve(typed, entries_by_name.get(matching_key(typed)))
            for typed in map(str.strip, text.split("\n"))
            if typed
        ]
    if entries != list(old_entries):
        outcome.changed.add(name)
    return entries


def _link_name(content: Content, link: Link) -> str:
    linked = content.linked(link)
    return linked.body.name if linked is not None else link.typed


def _party_name(party: Party) -> str:
    return party.name or party.unit or ""
