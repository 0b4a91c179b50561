"""Asks all sources, and groups and orders what they find."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from operator import itemgetter
from typing import Any, Final, NamedTuple

from flask import Flask, current_app

from web.core.composition import Reading
from web.core.search.sources import GROUPS, Result, Search, Source
from workflows.core.search.terms import MAX_LENGTH, Rank, Terms, in_other_layout
from workflows.organization.structure.abbreviations import in_full

_SOURCES: Final = "saanphaen.search"


class Match(NamedTuple):
    """A record that a source found."""

    rank: Rank
    position: int  # within its source, so that the sources of a group take turns
    source: Source[Any]
    record: object


@dataclass(frozen=True, slots=True)
class Group:
    """The matches under one heading."""

    key: str
    matches: Sequence[Match]
    has_more: bool


def install_search(app: Flask, sources: Iterable[Source[Any]]) -> None:
    """Give an application the sources that its areas declare."""
    app.extensions[_SOURCES] = tuple(sources)


def find_groups(read: Reading, typed: str, *, only: str, limit: int) -> tuple[Search, list[Group]]:
    """Search for a text. If that finds nothing, expand its abbreviations, and then try the other keyboard layout."""
    typed = typed[:MAX_LENGTH]
    as_typed = Terms.parse(typed)
    alternatives = [Terms.parse(in_full(typed))]
    if any(map(str.isalpha, typed)):
        alternatives.append(Terms.parse(in_other_layout(typed)))
    for terms in dict.fromkeys((as_typed, *(terms for terms in alternatives if terms.long_words))):
        search = Search(read, terms, limit + 1)
        if terms.is_searchable and (groups := _groups(search, [only] if only else GROUPS, limit)):
            return search, groups
    return Search(read, as_typed, limit), []


def describe(search: Search, matches: Sequence[Match]) -> list[Result]:
    """Return the results for some matches, with one call to each source."""
    results = {
        source: iter(source.describe(search, [match.record for match in matches if match.source is source]))
        for source in {match.source for match in matches}
    }
    return [next(results[match.source]) for match in matches]


def _groups(search: Search, keys: Iterable[str], limit: int) -> list[Group]:
    found: dict[str, list[Match]] = {key: [] for key in keys}
    for source in current_app.extensions[_SOURCES]:
        if source.group in found:
            records = enumerate(sorted(source.find(search), key=itemgetter(0)))
            found[source.group] += (Match(rank, position, source, record) for position, (rank, record) in records)
    groups = (
        Group(key, sorted(matches, key=itemgetter(0, 1))[:limit], len(matches) > limit)
        for key, matches in found.items()
        if matches
    )
    return sorted(groups, key=lambda group: group.matches[0].rank)
