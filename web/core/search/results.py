"""Queries all search sources, then groups and orders their matches."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from math import ceil
from operator import itemgetter
from typing import Any, Final

from flask import Flask, current_app

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.search.everyday_names import in_official_words
from saanphaen.web.core.search.matches import Match, SearchResultGroup, merge_copies
from saanphaen.web.core.search.rewriting import alternatives, basic_terms, significant_terms
from saanphaen.web.core.search.shortening import shortened_terms
from saanphaen.web.core.search.sources import GROUPS, Result, SearchRequest, SearchSource
from saanphaen.web.core.search.spelling import Speller
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import SAMPLE_TRANSLATION
from saanphaen.workflows.core.search.queries import SearchHit, load_entries
from saanphaen.workflows.core.search.terms import MAX_LENGTH, Rank, Translate

_SOURCES: Final = "saanphaen.search"
_GUIDANCE: Final = ("pages", "help")
_RECORD_GROUPS: Final = tuple(key for key in GROUPS if key not in _GUIDANCE)
_KEPT_GUIDANCE: Final = 3  # pages and help topics that stay beside the results of a shortened search


def install_search(app: Flask, sources: Iterable[SearchSource[Any]]) -> None:
    """Give an application the sources that its areas declare."""
    app.extensions[_SOURCES] = tuple(sources)


def install_search_translation(app: Flask, translate: Translate) -> None:
    """Let the search match and show stored texts in English. The indexer needs the same function."""
    app.extensions[SAMPLE_TRANSLATION] = translate


def find_groups(
    read: Reading, query: str, *, only_group: str, limit: int
) -> tuple[SearchRequest, list[SearchResultGroup]]:
    """Search for a text. If no page matches by its own words, offer the pages that the matching help explains.

    The pages that have most of the words follow them. If nothing has all the words, records are found by fewer words.
    """
    query = query[:MAX_LENGTH]
    search, groups = _search_with_fallbacks(read, query, only_group=only_group, limit=limit)
    is_answered = _has_useful_match(groups)
    keys = [group.key for group in groups]
    if search.terms.is_searchable and only_group in ("", "pages") and "pages" not in keys:
        explained = _collect_groups(replace(search, through_help=True), ["pages"], limit)
        has_results = _has_useful_match([*groups, *explained])
        basic_search = replace(search, terms=basic_terms(search.terms.text))
        closest = _closest_pages(basic_search, limit, has_results=has_results)
        position = keys.index("help") if "help" in keys else len(keys)
        groups[position:position] = _merge_groups("pages", [*explained, *closest], limit)
        groups.sort(key=lambda group: group.matches[0].rank)
    return (search, groups) if is_answered or only_group else _with_fewer_words(search, query, groups, limit)


def _with_fewer_words(
    search: SearchRequest, query: str, guidance: list[SearchResultGroup], limit: int
) -> tuple[SearchRequest, list[SearchResultGroup]]:
    """Add the records that have some of the words. The closest pages and help stay among the first results."""
    has_close_help = any(group.key == "help" and group.matches[0].rank < Rank.TEXT for group in guidance)
    basic_search = replace(search, terms=basic_terms(in_official_words(query) or search.terms.text))
    terms = shortened_terms(basic_search, current_app.extensions[_SOURCES], min_share=0.6 if has_close_help else 0.3)
    retry = replace(search, terms=terms)
    records = _collect_groups(retry, _RECORD_GROUPS, limit) if terms.words else []
    if not records:
        return search, guidance
    if not guidance:
        return retry, records
    kept = (SearchResultGroup(group.key, group.matches[:_KEPT_GUIDANCE], has_more=False) for group in guidance)
    # With equal ranks, the groups take turns among the best matches.
    return retry, [
        replace(group, matches=[match._replace(rank=Rank.TEXT) for match in group.matches])
        for group in (records[0], *kept, *records[1:])
    ]


def _closest_pages(search: SearchRequest, limit: int, *, has_results: bool) -> list[SearchResultGroup]:
    """Return the pages that have the most words of a search, and at least half of them.

    Beside other results a page needs two words, because the name of a record often shares one with some page.
    """
    word_count = len(search.terms.long_words)
    half = ceil(word_count / 2)
    minimums = range(max(half, 2), word_count + 1) if has_results else range(half, word_count)
    for minimum in reversed(minimums):
        if groups := _collect_groups(replace(search, min_page_words=minimum), ["pages"], limit):
            return groups
    return []


def _merge_groups(key: str, groups: Sequence[SearchResultGroup], limit: int) -> list[SearchResultGroup]:
    """Join the groups that have a key in their order, and list each record once."""
    matches: list[Match] = []
    for group in groups:
        if group.key != key:
            continue
        listed = [_record_key(match) for match in matches]
        matches += (match for match in group.matches if _record_key(match) not in listed)
    has_more = len(matches) > limit or any(group.has_more for group in groups if group.key == key)
    return [SearchResultGroup(key, matches[:limit], has_more)] if matches else []


def _record_key(match: Match) -> object:
    """Return what identifies a record in any search. An index hit also holds its rank, which varies."""
    return match.record.id if isinstance(match.record, SearchHit) else match.record


def _search_with_fallbacks(
    read: Reading, query: str, *, only_group: str, limit: int
) -> tuple[SearchRequest, list[SearchResultGroup]]:
    """Search for a text. If that finds nothing, or only help pages, try rewritten queries."""
    keys = [only_group] if only_group else list(GROUPS)
    search = SearchRequest(read, significant_terms(query), limit + 1, current_app.extensions.get(SAMPLE_TRANSLATION))
    groups = _collect_groups(search, keys, limit) if search.terms.is_searchable else []
    is_useful = _has_useful_match(groups)
    has_record_title = any(group.key in _RECORD_GROUPS and group.matches[0].rank <= Rank.TITLE for group in groups)
    if not has_record_title and (official := in_official_words(query)):
        retry = replace(search, terms=basic_terms(official))
        retry_groups = _collect_groups(retry, keys, limit)
        if _has_useful_match(retry_groups):
            return (search, _combine([*groups, *retry_groups], limit)) if is_useful else (retry, retry_groups)
    speller = Speller(search, current_app.extensions[_SOURCES])
    if is_useful and not _may_be_accidental(search, groups):
        return search, groups
    tried = {search.terms.words}
    for terms in speller.corrections(search.terms) if is_useful else alternatives(query, speller):
        if terms.words in tried or not terms.long_words:
            continue
        tried.add(terms.words)
        retry = replace(search, terms=terms)
        retry_groups = _collect_groups(retry, keys, limit)
        if _has_useful_match(retry_groups) or (retry_groups and not groups):
            return retry, retry_groups
    return search, groups


def _combine(groups: Sequence[SearchResultGroup], limit: int) -> list[SearchResultGroup]:
    """Join the results of two searches, the best first."""
    ordered = sorted(groups, key=lambda group: group.matches[0].rank)
    keys = dict.fromkeys(group.key for group in ordered)
    return [merged for key in keys for merged in _merge_groups(key, ordered, limit)]


def _may_be_accidental(search: SearchRequest, groups: Sequence[SearchResultGroup]) -> bool:
    """Return whether only pages and help match Thai words. They also match the pieces of a misspelt word."""
    return not search.terms.text.isascii() and all(
        group.key in _GUIDANCE and group.matches[0].rank > Rank.WHOLE_TITLE for group in groups
    )


def _has_useful_match(groups: Sequence[SearchResultGroup]) -> bool:
    """Return whether there is a match outside the help, or in the title of a help page."""
    return any(group.key != "help" or group.matches[0].rank <= Rank.TITLE for group in groups)


def describe_matches(search: SearchRequest, matches: Sequence[Match]) -> list[Result]:
    """Return the results for some matches, with one call to each source."""
    # One query loads the index entries that the sources then ask for.
    load_entries(search.read.session, [match.record for match in matches if isinstance(match.record, SearchHit)])
    results = {
        source: iter(source.describe(search, [match.record for match in matches if match.source is source]))
        for source in {match.source for match in matches}
    }
    ordered = [replace(next(results[match.source]), links=[copy.link() for copy in match.copies]) for match in matches]
    if (translate := search.translate) and language() == "en":
        return [replace(result, title=translate(result.title), text=translate(result.text)) for result in ordered]
    return ordered


def _collect_groups(search: SearchRequest, keys: Iterable[str], limit: int) -> list[SearchResultGroup]:
    matches_by_group: dict[str, list[Match]] = {key: [] for key in keys}
    for source in current_app.extensions[_SOURCES]:
        if source.group in matches_by_group:
            records = enumerate(sorted(source.find(search), key=itemgetter(0)))
            matches_by_group[source.group] += (
                Match(rank, position, source, record) for position, (rank, record) in records
            )
    groups = []
    for key, matches in matches_by_group.items():
        if things := merge_copies(search, sorted(matches, key=itemgetter(0, 1))):
            has_more = len(things) > limit or any(match.position >= limit for match in matches)
            groups.append(SearchResultGroup(key, things[:limit], has_more))
    return sorted(groups, key=lambda group: group.matches[0].rank)
