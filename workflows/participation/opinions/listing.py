"""Reading a register a page at a time: opinions by filters, groups with their sizes, the same words as one line."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from sqlalchemy import ColumnElement, bindparam, exists, false, func, or_, select
from sqlalchemy.orm import Session

from workflows.core.personal_data.masking import Profile
from workflows.core.thai import canonical
from workflows.participation.opinions.masking import masked_row
from workflows.participation.opinions.models import OpinionAct
from workflows.participation.opinions.rounds import Round
from workflows.plans.models import IS_COUNTED, IS_IN, Opinion, OpinionGroup
from workflows.plans.states import OpinionState

NONE: Final = "-"
"""In a filter: those that have none."""
WAITS: Final = OpinionGroup.disposition.is_(None) & exists().where(
    Opinion.group_id == OpinionGroup.id, IS_IN
).correlate(OpinionGroup)
"""Of groups: it has opinions, and no answer."""
SUBJECT: Final = func.coalesce(Opinion.about, Opinion.on_what)
"""What an opinion is about: the uid of an object, else what was typed."""
_THAI_DIGITS: Final = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")
_SARA_AM: Final = re.compile("([\u0e48-\u0e4b]?)\u0e33")
_ID: Final = re.compile(r"\d{1,18}")


@dataclass(frozen=True, slots=True)
class Sought:
    """The filters of a list as an address has them; an empty one lets all through, an unknown value none."""

    state: str = OpinionState.IN.value
    way: str = ""
    sector: str = ""
    about: str = ""
    group: str = ""
    disposition: str = ""
    same: str = ""  # a digest
    only: str = ""  # the ID of one opinion
    q: str = ""

    def conditions(self, session: Session, round_: Round) -> list[ColumnElement[bool]]:
        """Return what an opinion must meet, the state first. Text that is masked for the reader never matches."""
        which = list(self._on_stored_text())
        if round_.profile is not None and (self.q or self.same or self.about):
            wanted = select(Opinion.id, Opinion.text, Opinion.on_what).filter_by(consultation_id=round_.id)
            found = session.execute(wanted.where(*which).execution_options(yield_per=1_000))
            hidden = [one for one, text, on_what in found if not self._matches_visible(round_.profile, text, on_what)]
            which.append(Opinion.id.not_in(bindparam(None, hidden, expanding=True, literal_execute=True)))
        return [Opinion.state == self.state, *which]

    def _matches_visible(self, profile: Profile, text: str, on_what: str) -> bool:
        """Tell whether a match still holds without the masked pieces."""
        shown, subject = (" ".join(piece for piece, kind in profile.pieces(one) if not kind) for one in (text, on_what))
        if (shown, subject) == (text, on_what):
            return True
        if (self.same and shown != text) or (self.about == on_what != subject):
            return False
        visible = f"{shown} {subject}".lower()
        return all(any(one.lower() in visible for one in _spellings(word)) for word in self.q.split())

    def _on_stored_text(self) -> Iterator[ColumnElement[bool]]:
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
            known = as_id(self.group)
            yield Opinion.group_id == known if known or self.group == NONE else false()
        said = Opinion.text + " " + Opinion.on_what
        for word in set(self.q.split()):
            holds = said.contains if word.lower() == word.upper() else said.icontains  # Thai has no case to fold
            yield or_(*(holds(one, autoescape=True) for one in _spellings(word)))


class Topic(NamedTuple):
    """A group in a list."""

    id: int
    topic: str
    disposition: str | None
    owner: str
    size: int


class Counted(NamedTuple):
    """How many opinions there are, in how many wordings, from how many areas; and the id of the newest."""

    opinions: int
    wordings: int
    areas: int
    newest: int


def as_id(text: str) -> int | None:
    """Return the number of a row that a text is."""
    return int(text) if _ID.fullmatch(text) else None


def count(session: Session, round_: Round, *which: ColumnElement[bool]) -> tuple[int, int]:
    """Return how many opinions match, and the id of the newest."""
    wanted = select(func.count(), func.coalesce(func.max(Opinion.id), 0))
    found, newest = session.execute(wanted.where(Opinion.consultation_id == round_.id, *which)).one()
    return found, newest


def count_each(session: Session, round_: Round, named: Mapping[str, ColumnElement[bool]]) -> dict[str, int]:
    """Return how many opinions meet each of some conditions, in one statement."""
    wanted = select(*(func.count().filter(one) for one in named.values())).where(Opinion.consultation_id == round_.id)
    return dict(zip(named, map(int, session.execute(wanted).one()), strict=True))


def opinions(
    session: Session, round_: Round, *which: ColumnElement[bool], skip: int = 0, limit: int
) -> list[tuple[Opinion, str | None]]:
    """Return a page of opinions as they came, each with its topic."""
    wanted = select(Opinion, OpinionGroup.topic).outerjoin(OpinionGroup, OpinionGroup.id == Opinion.group_id)
    wanted = wanted.where(Opinion.consultation_id == round_.id, *which).order_by(Opinion.id)
    found = session.execute(wanted.offset(skip).limit(limit))
    return [(masked_row(round_, one), topic and round_.mask(topic)) for one, topic in found]


def subjects(session: Session, round_: Round, state: str, *, limit: int) -> list[tuple[str, str, int]]:
    """Return what most opinions are about: the value of the filter, its name, and how many."""
    wanted = select(SUBJECT, func.min(Opinion.on_what), func.count()).group_by(SUBJECT)
    wanted = wanted.where(Opinion.consultation_id == round_.id, Opinion.state == state, SUBJECT != "")
    found = session.execute(wanted.order_by(func.count().desc(), SUBJECT).limit(limit))
    return [(str(value), name, many) for value, name, many in found if round_.mask(name) == name]


def count_topics(session: Session, round_: Round, *which: ColumnElement[bool]) -> int:
    """Return how many groups match."""
    wanted = select(func.count(OpinionGroup.id)).where(OpinionGroup.consultation_id == round_.id, *which)
    return session.scalars(wanted).one()


def topics(session: Session, round_: Round, *which: ColumnElement[bool], skip: int = 0, limit: int) -> list[Topic]:
    """Return a page of groups: first those that wait for the drafters, then for offices; the largest first."""
    size = select(func.count()).where(Opinion.group_id == OpinionGroup.id, IS_IN).scalar_subquery().label("size")
    wanted = select(OpinionGroup.id, OpinionGroup.topic, OpinionGroup.disposition, OpinionGroup.owner, size)
    wanted = wanted.where(OpinionGroup.consultation_id == round_.id, *which)
    wanted = wanted.order_by(WAITS.desc(), OpinionGroup.owner != "", size.desc(), OpinionGroup.id)
    found = (Topic(*row) for row in session.execute(wanted.offset(skip).limit(limit)))
    return [one._replace(topic=round_.mask(one.topic)) for one in found]


def count_members(session: Session, group_id: int) -> Counted:
    """Count the opinions of a group."""
    areas = func.count(Opinion.area.distinct()).filter(Opinion.area != "")
    wanted = select(func.count(), func.count(Opinion.digest.distinct()), areas, func.coalesce(func.max(Opinion.id), 0))
    return Counted(*session.execute(wanted.where(Opinion.group_id == group_id, IS_IN)).one())


def wordings(
    session: Session, round_: Round, group_id: int, *, after: int = 0, skip: int, limit: int
) -> list[tuple[Opinion, int]]:
    """Return the first opinion of each wording in a group with how often it was sent; those `after` an id first."""
    same = select(func.min(Opinion.id).label("first"), func.count().label("times"))
    lines = same.where(Opinion.group_id == group_id, IS_IN).group_by(Opinion.digest).subquery()
    wanted = select(Opinion, lines.c.times).join(lines, lines.c.first == Opinion.id)
    wanted = wanted.order_by(Opinion.id <= after, lines.c.times.desc(), Opinion.id)
    return [(masked_row(round_, one), times) for one, times in session.execute(wanted.offset(skip).limit(limit))]


def firsts(
    session: Session, round_: Round, *which: ColumnElement[bool], by: Sequence[Any] = (), skip: int, limit: int
) -> list[tuple[Opinion, int]]:
    """Return the first opinion of each wording with how often it was sent, the oldest first; `by` parts wordings."""
    same = select(func.min(Opinion.id).label("first"), func.count().label("times"))
    same = same.where(Opinion.consultation_id == round_.id, *which).group_by(Opinion.digest, *by)
    lines = same.order_by("first").offset(skip).limit(limit).subquery()
    wanted = select(Opinion, lines.c.times).join(lines, lines.c.first == Opinion.id).order_by(Opinion.id)
    return [(one, times) for one, times in session.execute(wanted)]


def acts(session: Session, round_: Round, *which: ColumnElement[bool], limit: int) -> Sequence[OpinionAct]:
    """Return what was last done in a register, the newest first."""
    wanted = select(OpinionAct).filter_by(consultation_id=round_.id).where(*which)
    return [masked_row(round_, one) for one in session.scalars(wanted.order_by(OpinionAct.id.desc()).limit(limit))]


def progress(session: Session, rounds: Collection[int], owners: Collection[str] = ()) -> dict[int, tuple[int, int]]:
    """Return by round the answered opinions and the total, held ones included; with `owners`, of their groups."""
    wanted = select(Opinion.consultation_id, func.count(Opinion.disposition), func.count())
    if owners:
        wanted = wanted.where(Opinion.group_id.in_(select(OpinionGroup.id).where(OpinionGroup.owner.in_(owners))))
    wanted = wanted.where(Opinion.consultation_id.in_(rounds), IS_COUNTED).group_by(Opinion.consultation_id)
    return dict.fromkeys(rounds, (0, 0)) | {one: (done, of) for one, done, of in session.execute(wanted)}


def _spellings(word: str) -> set[str]:
    """Texts are stored as they were written: with either digits, and ำ as one sign or two."""
    plain = canonical(word)
    typed = (plain, _SARA_AM.sub("\\1\u0e4d\u0e32", plain), _SARA_AM.sub("\u0e4d\\1\u0e32", plain))
    return {word, *typed, *(one.translate(_THAI_DIGITS) for one in typed)}
