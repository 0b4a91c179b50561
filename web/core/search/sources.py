"""The types with which a feature package declares its searchable records and describes the results."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any, Final, Generic, NamedTuple, TypeVar

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading
from saanphaen.workflows.core.search.queries import ReadableEntries, SearchHit, find_readable
from saanphaen.workflows.core.search.terms import Rank, SearchTerms, Translate
from saanphaen.workflows.core.search.typing_errors import TypedWord

T = TypeVar("T")

LANGUAGES: Final = ("th", "en")
GROUPS: Final = {
    "pages": _l("Pages"),
    "projects": _l("Projects"),
    "plans": _l("Plans and chapters"),
    "offices": _l("Offices and people"),
    "figures": _l("Statistics"),
    "letters": _l("Letters"),
    "meetings": _l("Meetings"),
    "agreements": _l("Agreements"),
    "tasks": _l("Tasks"),
    "opinions": _l("Opinions"),
    "processes": _l("Processes"),
    "cases": _l("Cases"),
    "help": _l("Help"),
}
"""The headings of the results. Groups that match equally well appear in this order."""


@dataclass(frozen=True, slots=True)
class SearchRequest:
    """One search of the signed-in user. A source need not find more than `limit` records."""

    read: Reading
    terms: SearchTerms
    limit: int
    translate: Translate | None = None
    through_help: bool = False  # whether pages match by the full text of their help instead of their own words
    min_page_words: int = 0  # how many of the words a page must have; 0 means all
    _shared: dict[object, Any] = field(default_factory=dict)

    def shared(self, load: Callable[[SearchRequest], T]) -> T:
        """Return data that several sources need regardless of the query, loading it once per request."""
        return self._load_once(load, load)

    def shared_matches(self, find: Callable[[SearchRequest], T]) -> T:
        """Return matches that several sources need, and find them once for these words."""
        return self._load_once((find, self.terms), find)

    def _load_once(self, key: object, load: Callable[[SearchRequest], T]) -> T:
        if key not in self._shared:
            self._shared[key] = load(self)
        value: T = self._shared[key]
        return value


@dataclass(frozen=True, slots=True, kw_only=True)
class Result:
    """A record as the results show it. All texts are already masked for the user."""

    title: str
    url: str
    icon: str
    context: Sequence[object] = ()  # The kind of record and where it belongs.
    status: object = ""
    tone: str = ""  # the status colour: "late" (red), "due" (amber), "done" (green) or "active"
    text: str = ""  # The text from which the excerpt is taken.
    facts: Sequence[tuple[object, object]] = ()  # labels and values for the preview
    links: Sequence[tuple[str, str]] = ()  # labels and URLs of the same thing in other plans and years


class Identity(NamedTuple):
    """Tells which records of different plans and years are the same thing."""

    keys: Sequence[Hashable]  # Records that share a key are the same thing.
    container: Hashable  # the plan or year
    link: Callable[[], tuple[str, str]]  # returns the container's name and the record's URL
    funded_year: int = 0  # The latest funded copy is shown, because it has the current status.


ListEntries = Callable[[SearchRequest], Sequence[ReadableEntries]]


@dataclass(frozen=True)
class SearchSource(Generic[T]):
    """One kind of record.

    Attributes:
        group: A key of `GROUPS`.
        find: Returns the matching records with their ranks. These are counted, so it must apply all permissions.
        describe: Returns one result for each of the few records that are shown, in the same order.
        entries: Returns the index entries that the user may read. Typing errors are corrected from them.
        texts: Returns the normalised texts of a short list that is not in the index, for the same purpose.
        similar_texts: Likewise for a long list: returns the readable texts that may contain a misspelt word.
        identify: Set if the same thing may be in several plans or years.
        titles: Returns readable, normalised titles that are not in the index. A search is shortened to their words.
    """

    group: str
    find: Callable[[SearchRequest], Iterable[tuple[Rank, T]]]
    describe: Callable[[SearchRequest, Sequence[T]], Iterable[Result]]
    entries: ListEntries | None = None
    texts: Callable[[SearchRequest], Iterable[str]] | None = None
    similar_texts: Callable[[SearchRequest, TypedWord], Iterable[str]] | None = None
    identify: Callable[[SearchRequest, T], Identity] | None = None
    titles: Callable[[SearchRequest], Sequence[str]] | None = None


def index_source(
    group: str,
    entries: ListEntries,
    describe: Callable[[SearchRequest, Sequence[SearchHit]], Iterable[Result]],
) -> SearchSource[SearchHit]:
    """Return a source that finds its records in the readable part of the index."""

    def find(search: SearchRequest) -> list[tuple[Rank, SearchHit]]:
        return ranked(find_readable(search.read.session, search.terms, search.shared(entries), limit=search.limit))

    return SearchSource(group, find, describe, entries)


def ranked(hits: Iterable[SearchHit]) -> list[tuple[Rank, SearchHit]]:
    """Return index hits in the form of `SearchSource.find`."""
    return [(hit.rank, hit) for hit in hits]
