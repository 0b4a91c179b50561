"""Lists the typed names in a plan that match nothing yet, and applies a match to the objects that use them.

A project can name an issue, office, place or indicator as free text, for example in an imported list. An indicator's
figure is the target at the end of such a text, as in "at least 250 farmers".
"""

from __future__ import annotations

import hashlib
import math
import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from difflib import SequenceMatcher
from typing import Any, Final

from saanphaen.workflows.plans.content.objects.kinds import BODIES, Activity, Body, Indicator, Need, Project
from saanphaen.workflows.plans.content.objects.name_matching import NameIndex, is_link_target, matching_key
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Place

OFFICE_FIELD = "unit"
PLACE_FIELD = "place"
TARGET_KINDS: Final[Mapping[str, tuple[Kind, ...]]] = {
    Kind.ISSUE: (Kind.ISSUE,),
    Kind.PROGRAMME: (Kind.PROGRAMME, Kind.GUIDELINE),  # offices write either in this column
    Kind.GUIDELINE: (Kind.GUIDELINE,),
    OFFICE_FIELD: (),
    PLACE_FIELD: (),
    Kind.INDICATOR: (Kind.INDICATOR,),
}
"""The fields in which names are typed, with the kinds of object that they may refer to."""
_FIGURE: Final = re.compile(r"(?: ?(?:ไม่น้อยกว่า|ไม่เกิน|อย่างน้อย))?(?: ?ร้อยละ ?| )\d[\d,.]*\D{0,20}$")
_UNFINISHED: Final = re.compile(r"\([^)]*$|ร้อยละ ?\d|(?:ในปี| ปี|พ\.ศ\.)$")
"""After an open bracket, a percentage or the word for a year, the last number is not the indicator's figure."""
_ISSUE_NUMBER: Final = re.compile(r"\s*(?:(?:ประเด็น|ยุทธศาสตร์)\D{0,30})?\(?(\d{1,2})(?!\d)")
_MIN_SIMILARITY: Final = 0.75


@dataclass(slots=True)
class TypedName:
    """An unmatched name, regardless of spacing and numbering.

    Indicators that differ only in their figure count as one name.
    """

    key: str  # identifies the name in a form
    field: str
    text: str  # shown on the page, and used as the name of an object added for it
    stem: str  # the text without an indicator's figure
    uids: list[str]  # the objects that use the name


def list_unmatched_names(content: Content) -> list[TypedName]:
    """Return a plan's unmatched names, sorted by field and then with the most used first."""
    return sorted(
        typed_names_in_plan_order(content),
        key=lambda typed_name: ([*TARGET_KINDS].index(typed_name.field), -len(typed_name.uids)),
    )


def typed_names_in_plan_order(content: Content) -> list[TypedName]:
    """Return a plan's unmatched names in the order of their first use.

    An indicator has the full wording that most of its projects use. Without a majority, it has their common stem.
    """
    wordings: defaultdict[str, list[str]] = defaultdict(list)
    names_by_key: dict[str, TypedName] = {}
    for item in content.items.values():
        for field_name, text in _unmatched_texts(item.body):
            key = _key(field_name, text)
            typed_name = names_by_key.setdefault(key, TypedName(key, field_name, text, _stem(field_name, text), []))
            wordings[key].append(text)
            if typed_name.uids[-1:] != [item.uid]:
                typed_name.uids.append(item.uid)
    for typed_name in names_by_key.values():
        if typed_name.field == Kind.INDICATOR:
            keys = [matching_key(text) for text in wordings[typed_name.key]]
            commonest, count = Counter(keys).most_common(1)[0]
            typed_name.text = (
                wordings[typed_name.key][keys.index(commonest)] if count > len(keys) / 2 else typed_name.stem
            )
    return list(names_by_key.values())


def issue_number(name: str) -> float:
    """Return the number with which an issue's name begins, for sorting. Names without one come last."""
    match = _ISSUE_NUMBER.match(name)
    return int(match[1]) if match else math.inf


def is_only_issue_number(name: str) -> bool:
    """Return whether a name gives an issue's number and no title."""
    return _ISSUE_NUMBER.fullmatch(name.rstrip(" .)")) is not None


def count_without_issue(names: Sequence[TypedName]) -> int:
    """Return how many objects name an issue that the plan does not have."""
    return len({uid for typed_name in names if typed_name.field == Kind.ISSUE for uid in typed_name.uids})


def link_targets_for(content: Content, field_name: str) -> list[Item[Body]]:
    """Return the objects of a plan that a name in a field may mean."""
    return [
        item
        for kind in TARGET_KINDS[field_name]
        for item in content.every(BODIES[kind])
        if is_link_target(content, item)
    ]


def best_guess(typed: TypedName, names: Mapping[str, str]) -> str | None:
    """Return the key of the name that is most similar to a typed one, or None if none is similar enough."""
    matcher = SequenceMatcher(None, b=matching_key(typed.stem), autojunk=False)
    best_similarity = _MIN_SIMILARITY
    best_key = None
    for key, name in names.items():
        matcher.set_seq1(matching_key(_stem(typed.field, name)))
        if matcher.quick_ratio() > best_similarity and (similarity := matcher.ratio()) > best_similarity:
            best_similarity = similarity
            best_key = key
    return best_key


def with_object(body: Body, typed: TypedName, target: Item[Body]) -> Body:
    """Return the body with a typed name linked to `target`.

    If a project's indicator states its own figure, the typed link stays next to the new one.
    """
    links: list[Link] = []
    for link in body.links:
        if link.uid is not None or not _matches(typed, link.kind, link.typed):
            links.append(link)
            continue
        has_figure = link.kind is Kind.INDICATOR and _FIGURE.search(link.typed) is not None
        keeps_own_figure = has_figure and matching_key(link.typed) != matching_key(target.body.name)
        if keeps_own_figure:
            links.append(link)
        if all(other_link.uid != target.uid for other_link in (*body.links, *links)):
            links.append(
                replace(link, kind=target.body.kind, uid=target.uid, typed="" if keeps_own_figure else link.typed)
            )
    return replace(body, links=tuple(links))


def with_office(body: Body, typed: TypedName, code: str, name: str) -> Body:
    """Return the body with a typed office name linked to an office in the register."""
    if not isinstance(body, Project | Activity):
        return body
    parties = (
        replace(party, unit=code, name=name)
        if party.unit is None and _matches(typed, OFFICE_FIELD, party.name)
        else party
        for party in body.parties
    )
    return replace(body, parties=tuple(dict.fromkeys(parties)))


def with_area(body: Body, typed: TypedName, area: str) -> Body:
    """Return the body with an area set on a typed place. The text of the place is kept."""

    def set_area(place: Place) -> Place:
        return replace(place, area=area) if place.area is None and _matches(typed, PLACE_FIELD, place.text) else place

    if isinstance(body, Project | Activity):
        return replace(body, places=tuple(map(set_area, body.places)))
    return replace(body, place=set_area(body.place)) if isinstance(body, Need | Indicator) and body.place else body


def has_unmatched_link(body_json: Mapping[str, Any], keys: set[str]) -> bool:
    """Return whether an object's stored JSON has an unmatched link whose matching key is in `keys`."""
    return any("uid" not in link and matching_key(link.get("typed", "")) in keys for link in body_json.get("links", ()))


def resolve_exact_links(content: Content, uids: Sequence[str], target_uids: set[str]) -> Iterator[tuple[str, Body]]:
    """Yield the uid and body of each object, with typed links resolved where they name one of `target_uids`.

    Only exact and unambiguous matches count.
    """
    names = {name: NameIndex(link_targets_for(content, name)) for name, kinds in TARGET_KINDS.items() if kinds}
    for uid in uids:
        body = content.items[uid].body
        for link in (existing for existing in body.links if existing.uid is None and existing.kind in names):
            target, is_guessed = names[link.kind].find(link.typed)
            if target is not None and not is_guessed and target.uid in target_uids:
                other_links = tuple(existing for existing in body.links if existing != link)
                matched_link = replace(link, kind=target.body.kind, uid=target.uid)
                body = replace(
                    body,
                    links=other_links
                    if any(existing.uid == target.uid for existing in other_links)
                    else (*other_links, matched_link),
                )
        yield uid, body


def _unmatched_texts(body: Body) -> Iterator[tuple[str, str]]:
    """Yield the field and text of each unmatched name in a body.

    A project's own indicators are omitted once the project links to an indicator of the plan.
    """
    has_plan_indicator = any(link.kind is Kind.INDICATOR and link.uid for link in body.links)
    for link in body.links:
        if (
            link.uid is None
            and link.typed
            and link.kind in TARGET_KINDS
            and not (has_plan_indicator and link.kind is Kind.INDICATOR)
        ):
            yield link.kind, link.typed
    if isinstance(body, Project | Activity):
        yield from ((OFFICE_FIELD, party.name) for party in body.parties if party.unit is None and party.name)
        yield from ((PLACE_FIELD, place.text) for place in body.places if place.area is None and place.text)
    elif isinstance(body, Need | Indicator) and body.place and body.place.area is None and body.place.text:
        yield PLACE_FIELD, body.place.text


def _stem(field_name: str, text: str) -> str:
    """Return an indicator's text without its trailing figure. Other texts are returned unchanged."""
    stem = _FIGURE.sub("", text) if field_name == Kind.INDICATOR else ""
    return stem if stem and not _UNFINISHED.search(stem) else text


def _key(field_name: str, text: str) -> str:
    return hashlib.sha256(f"{field_name} {matching_key(_stem(field_name, text))}".encode()).hexdigest()[:20]


def _matches(typed: TypedName, field_name: str, text: str) -> bool:
    return _key(field_name, text) == typed.key
