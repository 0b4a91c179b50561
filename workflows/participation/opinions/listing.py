"""Queries that filter, count and paginate a consultation round's opinions, topics and texts.

A topic is a group of opinions that share one answer, and its disposition is the kind of answer. Opinions with the same
text have the same `digest`. `round_.profile` says which personal data is masked for the reader.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from sqlalchemy import ColumnElement, bindparam, exists, false, func, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.personal_data.masking import Profile
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.participation.opinions.masking import masked_row
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.models import IS_ADMITTED, IS_COUNTED, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import OpinionState

NONE: Final = "-"
"""The filter value that selects opinions in which the field is empty."""
AWAITS_ANSWER: Final = OpinionGroup.disposition.is_(None) & exists().where(
    Opinion.group_id == OpinionGroup.id, IS_ADMITTED
).correlate(OpinionGroup)
"""The condition that a group has opinions but no answer."""
SUBJECT: Final = func.coalesce(Opinion.about, Opinion.on_what)
"""An opinion's subject: the UID of a content object, or else the typed text."""
_THAI_DIGITS: Final = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")
_SARA_AM: Final = re.compile("([\u0e48-\u0e4b]?)\u0e33")
_ID: Final = re.compile(r"\d{1,18}")


@dataclass(frozen=True, slots=True)
class OpinionFilter:
    """The filters of an opinion list, as given in the URL.

    An empty filter matches every opinion, and an unknown value matches none.
    """

    state: str = OpinionState.IN.value
    # the `OpinionChannel` through which the opinion was given
    way: str = ""
    sector: str = ""
    # a value of `SUBJECT`
    about: str = ""
    group: str = ""
    disposition: str = ""
    same: str = ""  # the digest of a text
    only: str = ""  # the ID of one opinion
    # the search words
    q: str = ""

    def conditions(self, session: Session, round_: Round) -> list[ColumnElement[bool]]:
        """Return the SQL conditions, with the state first. Text that is masked for the reader never matches."""
        conditions = list(self._column_conditions())
        if round_.profile is not None and (self.q or self.same or self.about):
            query = select(Opinion.id, Opinion.text, Opinion.on_what).filter_by(consultation_id=round_.id)
            rows = session.execute(query.where(*conditions).execution_options(yield_per=1_000))
            hidden = [
                opinion_id
                for opinion_id, text, on_what in rows
                if not self._matches_visible(round_.profile, text, on_what)
            ]
            conditions.append(Opinion.id.not_in(bindparam(None, hidden, expanding=True, literal_execute=True)))
        return [Opinion.state == self.state, *conditions]

    def _matches_visible(self, profile: Profile, text: str, on_what: str) -> bool:
        """Return whether an opinion still matches when its masked parts are ignored."""
        visible_text, subject = (
            " ".join(piece for piece, kind in profile.split_by_data_kind(full_text) if not kind)
            for full_text in (text, on_what)
        )
        if (visible_text, subject) == (text, on_what):
            return True
        if (self.same and visible_text != text) or (self.about == on_what != subject):
            return False
        visible = f"{visible_text} {subject}".lower()
        return all(any(spelling.lower() in visible for spelling in _spellings(word)) for word in self.q.split())

    def _column_conditions(self) -> Iterator[ColumnElement[bool]]:
        for column, value in (
            (Opinion.way, self.way),
            (Opinion.sector, self.sector),
            (SUBJECT, self.about),
            (Opinion.disposition, self.disposition),
            (Opinion.digest, self.same),
        ):
            if value:
                yield func.coalesce(column, "") == "" if value == NONE else column == value
        if self.only:
            yield Opinion.id == (as_id(self.only) or 0)
        if self.group:
            group_id = as_id(self.group)
            yield Opinion.group_id == group_id if group_id or self.group == NONE else false()
        searched_text = Opinion.text + " " + Opinion.on_what
        for word in set(self.q.split()):
            contains = (
                searched_text.contains if word.lower() == word.upper() else searched_text.icontains
            )  # Thai has no case to fold
            yield or_(*(contains(spelling, autoescape=True) for spelling in _spellings(word)))


class TopicListRow(NamedTuple):
    """A group as it appears in a list of topics."""

    id: int
    topic: str
    disposition: str | None
    # the position that must answer, or empty for the drafters
    owner: str
    size: int


class MemberCounts(NamedTuple):
    """The numbers of opinions, distinct texts and areas in a group, and the ID of its newest opinion."""

    opinions: int
    distinct_text_count: int
    areas: int
    newest_id: int


def as_id(text: str) -> int | None:
    """Parse a text as a row ID, or return None."""
    return int(text) if _ID.fullmatch(text) else None


def count_opinions(session: Session, round_: Round, *conditions: ColumnElement[bool]) -> tuple[int, int]:
    """Return how many opinions match, and the id of the newest."""
    query = select(func.count(), func.coalesce(func.max(Opinion.id), 0))
    total, newest = session.execute(query.where(Opinion.consultation_id == round_.id, *conditions)).one()
    return total, newest


def count_each(session: Session, round_: Round, conditions: Mapping[str, ColumnElement[bool]]) -> dict[str, int]:
    """Return how many opinions meet each of some conditions, in one statement."""
    query = select(*(func.count().filter(condition) for condition in conditions.values())).where(
        Opinion.consultation_id == round_.id
    )
    return dict(zip(conditions, map(int, session.execute(query).one()), strict=True))


def list_opinions(
    session: Session, round_: Round, *conditions: ColumnElement[bool], skip: int = 0, limit: int
) -> list[tuple[Opinion, str | None]]:
    """Return a page of opinions in order of entry, each with its topic."""
    query = select(Opinion, OpinionGroup.topic).outerjoin(OpinionGroup, OpinionGroup.id == Opinion.group_id)
    query = query.where(Opinion.consultation_id == round_.id, *conditions).order_by(Opinion.id)
    rows = session.execute(query.offset(skip).limit(limit))
    return [(masked_row(round_, opinion), topic and round_.mask(topic)) for opinion, topic in rows]


def list_subjects(session: Session, round_: Round, state: str, *, limit: int) -> list[tuple[str, str, int]]:
    """Return the most common subjects, each with its filter value, its name and its number of opinions."""
    query = select(SUBJECT, func.min(Opinion.on_what), func.count()).group_by(SUBJECT)
    query = query.where(Opinion.consultation_id == round_.id, Opinion.state == state, SUBJECT != "")
    rows = session.execute(query.order_by(func.count().desc(), SUBJECT).limit(limit))
    return [(str(value), name, total) for value, name, total in rows if round_.mask(name) == name]


def count_topics(session: Session, round_: Round, *conditions: ColumnElement[bool]) -> int:
    """Return how many groups match."""
    query = select(func.count(OpinionGroup.id)).where(OpinionGroup.consultation_id == round_.id, *conditions)
    return session.scalars(query).one()


def list_topics(
    session: Session, round_: Round, *conditions: ColumnElement[bool], skip: int = 0, limit: int
) -> list[TopicListRow]:
    """Return a page of groups.

    Unanswered groups come first, and the drafters' groups precede those assigned to offices. Larger groups come first
    within each of these.
    """
    size = select(func.count()).where(Opinion.group_id == OpinionGroup.id, IS_ADMITTED).scalar_subquery().label("size")
    query = select(OpinionGroup.id, OpinionGroup.topic, OpinionGroup.disposition, OpinionGroup.owner, size)
    query = query.where(OpinionGroup.consultation_id == round_.id, *conditions)
    query = query.order_by(AWAITS_ANSWER.desc(), OpinionGroup.owner != "", size.desc(), OpinionGroup.id)
    unmasked = (TopicListRow(*row) for row in session.execute(query.offset(skip).limit(limit)))
    return [topic._replace(topic=round_.mask(topic.topic)) for topic in unmasked]


def count_members(session: Session, group_id: int) -> MemberCounts:
    """Count the opinions of a group."""
    areas = func.count(Opinion.area.distinct()).filter(Opinion.area != "")
    query = select(func.count(), func.count(Opinion.digest.distinct()), areas, func.coalesce(func.max(Opinion.id), 0))
    return MemberCounts(*session.execute(query.where(Opinion.group_id == group_id, IS_ADMITTED)).one())


def list_group_texts(
    session: Session, round_: Round, group_id: int, *, after: int = 0, skip: int, limit: int
) -> list[tuple[Opinion, int]]:
    """Return the first opinion with each distinct text in a group, and how often the text was sent.

    Opinions with an ID greater than `after` come first.
    """
    counts = select(func.min(Opinion.id).label("first"), func.count().label("times"))
    distinct_texts = counts.where(Opinion.group_id == group_id, IS_ADMITTED).group_by(Opinion.digest).subquery()
    query = select(Opinion, distinct_texts.c.times).join(distinct_texts, distinct_texts.c.first == Opinion.id)
    query = query.order_by(Opinion.id <= after, distinct_texts.c.times.desc(), Opinion.id)
    return [(masked_row(round_, opinion), times) for opinion, times in session.execute(query.offset(skip).limit(limit))]


def list_distinct_texts(
    session: Session, round_: Round, *conditions: ColumnElement[bool], by: Sequence[Any] = (), skip: int, limit: int
) -> list[tuple[Opinion, int]]:
    """Return the first opinion with each distinct text, and how often the text was sent, oldest first.

    `by` names additional columns that distinguish texts.
    """
    counts = select(func.min(Opinion.id).label("first"), func.count().label("times"))
    counts = counts.where(Opinion.consultation_id == round_.id, *conditions).group_by(Opinion.digest, *by)
    distinct_texts = counts.order_by("first").offset(skip).limit(limit).subquery()
    query = (
        select(Opinion, distinct_texts.c.times)
        .join(distinct_texts, distinct_texts.c.first == Opinion.id)
        .order_by(Opinion.id)
    )
    return [(opinion, times) for opinion, times in session.execute(query)]


def list_actions(
    session: Session, round_: Round, *conditions: ColumnElement[bool], limit: int
) -> Sequence[OpinionHistoryEntry]:
    """Return the latest history entries of a round's register, newest first."""
    query = select(OpinionHistoryEntry).filter_by(consultation_id=round_.id).where(*conditions)
    return [
        masked_row(round_, action)
        for action in session.scalars(query.order_by(OpinionHistoryEntry.id.desc()).limit(limit))
    ]


def answer_progress(
    session: Session, rounds: Collection[int], owners: Collection[str] = ()
) -> dict[int, tuple[int, int]]:
    """Return the number of answered opinions and the total, including held opinions, by round.

    With `owners`, only the groups that are assigned to these positions count.
    """
    query = select(Opinion.consultation_id, func.count(Opinion.disposition), func.count())
    if owners:
        query = query.where(Opinion.group_id.in_(select(OpinionGroup.id).where(OpinionGroup.owner.in_(owners))))
    query = query.where(Opinion.consultation_id.in_(rounds), IS_COUNTED).group_by(Opinion.consultation_id)
    return dict.fromkeys(rounds, (0, 0)) | {
        round_id: (answered, total) for round_id, answered, total in session.execute(query)
    }


def _spellings(word: str) -> set[str]:
    """Return the spellings in which a word may be stored: with either digits, and ำ as one character or two."""
    plain = canonical(word)
    variants = (plain, _SARA_AM.sub("\\1\u0e4d\u0e32", plain), _SARA_AM.sub("\u0e4d\\1\u0e32", plain))
    return {word, *variants, *(variant.translate(_THAI_DIGITS) for variant in variants)}
