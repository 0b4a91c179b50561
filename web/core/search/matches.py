"""Merges the matches that stand for the same thing, and picks the best ones."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from saanphaen.web.core.search.sources import Identity, SearchRequest, SearchSource
from saanphaen.workflows.core.search.terms import Rank

_BEST_MATCHES: Final = 3


class Match(NamedTuple):
    """A record that a source found."""

    rank: Rank
    position: int  # Index within its source, used to interleave a group's sources.
    source: SearchSource[Any]
    record: object
    copies: Sequence[Identity] = ()  # the same thing in other plans and years


@dataclass(frozen=True, slots=True)
class SearchResultGroup:
    """The matches under one heading."""

    key: str
    matches: Sequence[Match]
    has_more: bool


def merge_copies(search: SearchRequest, matches: Iterable[Match]) -> list[Match]:
    """List each thing once, in the place of its best match. Namesakes within one plan or year stay apart."""
    things: list[tuple[Match, dict[Hashable, tuple[Identity, Match]]]] = []
    by_key: dict[Hashable, dict[Hashable, tuple[Identity, Match]]] = {}
    for match in matches:
        if match.source.identify is None:
            things.append((match, {}))
            continue
        identity = match.source.identify(search, match.record)
        known = (by_key[key] for key in identity.keys if key in by_key)
        copies = next((copies for copies in known if identity.container not in copies), {})
        if not copies:
            things.append((match, copies))
        copies[identity.container] = (identity, match)
        for key in identity.keys:
            by_key.setdefault(key, copies)
    return [_representative(best, copies.values()) if copies else best for best, copies in things]


def _representative(best: Match, copies: Iterable[tuple[Identity, Match]]) -> Match:
    (_identity, shown), *others = sorted(copies, key=lambda copy: -copy[0].funded_year)
    return best._replace(source=shown.source, record=shown.record, copies=[identity for identity, _match in others])


def best_matches(groups: Sequence[SearchResultGroup]) -> list[Match]:
    """Return the best matches of all groups, or none if the groups already begin with them.

    Groups take turns among equally good matches, so that one kind of record does not hide the others.
    """
    leading = [(place, match) for group in groups for place, match in enumerate(group.matches[:_BEST_MATCHES])]
    best = sorted(leading, key=lambda placed: (placed[1].rank, placed[0]))[:_BEST_MATCHES]
    return [] if all(placed in leading[:_BEST_MATCHES] for placed in best) else [match for _place, match in best]
