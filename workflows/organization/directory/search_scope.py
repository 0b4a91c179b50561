"""Decides which units and people a user can find with the global search."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache

from sqlalchemy import ColumnElement, Select, Text, bindparam, false, func, select, true
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.places.geography import clusters, province_of, provinces
from saanphaen.workflows.core.search.statements import has_similar_word, like_pattern
from saanphaen.workflows.core.search.terms import SearchTerms
from saanphaen.workflows.core.search.typing_errors import TypedWord
from saanphaen.workflows.organization.authority import administers, is_auditor, is_head_of
from saanphaen.workflows.organization.models import SearchableText, Unit
from saanphaen.workflows.organization.people_search import Among, Others, SelectablePerson
from saanphaen.workflows.organization.permissions import Access
from saanphaen.workflows.organization.roles import split_group


class DirectoryAccess(Access):
    """The parts of the staff directory that a user may see.

    Everybody finds their colleagues. Only heads, administrators and auditors may open a person's record.
    """

    __slots__ = ()

    @property
    def people(self) -> Among:
        """The people whom the user can find. A province's staff also find the staff of the offices in it."""
        units = tuple(sorted(self.homes | self.offices))
        if self._reads_everybody:
            return Among(others=Others.EVERYBODY)
        return Among(units=units, areas=tuple(unit for unit in units if unit in provinces()))

    @property
    def headed_units(self) -> ColumnElement[bool]:
        """The SQL condition for the units whose page the user may open."""
        if administers(self.groups):
            return true()
        headed = [unit for unit in self.homes | self.offices if is_head_of(self.groups, unit)]
        if not headed:
            return false()
        return Unit.code.in_(headed) | Unit.parent.in_([unit for unit in headed if unit in provinces()])

    def may_open_record(self, person: SelectablePerson) -> bool:
        """Return whether the user may open a person's record."""
        units = {split_group(post.position)[1] for post in person.posts if post.acting is None}
        units |= {province_of(unit) or unit for unit in units}
        return self._reads_everybody or any(is_head_of(self.groups, unit) for unit in units)

    @property
    def _reads_everybody(self) -> bool:
        return administers(self.groups) or is_auditor(self.groups)


def find_units(session: Session, terms: SearchTerms, *conditions: ColumnElement[bool], limit: int) -> Sequence[Unit]:
    """Return the units whose Thai or English name matches, the shortest names first."""
    matches = (SearchableText.words.like(like_pattern(word), escape="/") for word in terms.words)
    units = select(Unit).join(SearchableText, SearchableText.unit == Unit.code).where(*conditions, *matches)
    return session.scalars(units.order_by(func.length(Unit.name_th), Unit.code).limit(limit)).all()


@once_per_reading
def matches_any_unit(session: Session, terms: SearchTerms) -> bool:
    """Return whether any unit matches, visible or not. Most searches match none, and then need no permissions."""
    patterns = {f"word{index}": like_pattern(word) for index, word in enumerate(terms.words)}
    return session.connection().scalar(_any_unit_statement(len(patterns)), patterns) is not None


@cache
def _any_unit_statement(word_count: int) -> Select[int]:
    patterns = (bindparam(f"word{index}", type_=Text()) for index in range(word_count))
    matches = (SearchableText.words.like(pattern, escape="/") for pattern in patterns)
    return select(SearchableText.id).where(SearchableText.unit.is_not(None), *matches).limit(1)


def similar_unit_names(
    session: Session, typed: TypedWord, condition: ColumnElement[bool], *, limit: int
) -> Sequence[str]:
    """Return the normalised names of some units that have a word with at most one error."""
    names = select(SearchableText.words).join(Unit, SearchableText.unit == Unit.code)
    return session.scalars(names.where(condition, has_similar_word(SearchableText.words, typed)).limit(limit)).all()


def readable_units(access: Access, may_read: Callable[[str], bool]) -> list[str]:
    """Return the provinces and clusters that `may_read` accepts, with the user's own first."""
    homes = access.homes
    return sorted(filter(may_read, (*provinces(), *clusters())), key=lambda unit: unit not in homes)


@cache
def unit_keywords(unit: str) -> str:
    """Return the name of a province or cluster in both languages, and the English one also without spaces."""
    area = provinces().get(unit) or clusters().get(unit)
    if area is None:
        return ""
    return " ".join(dict.fromkeys((area.name_th, area.name_en, area.name_en.replace(" ", ""))))
