"""Takes a list of opinions into a round: what is new enters, what the round has is found again, the rest is named."""

from __future__ import annotations

import datetime as dt
import hashlib
import secrets
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import cache
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, Select, func, select, update
from sqlalchemy.orm import Session

from workflows.core.thai import tidy
from workflows.imports.codec import dump
from workflows.imports.errors import require_answered
from workflows.imports.models import ImportKind, StoredImport
from workflows.imports.readers.findings import Place
from workflows.imports.readers.interpretation.model import Interpretation
from workflows.imports.readers.values.opinion_hashes import compared, digest_of
from workflows.imports.undo import UNDO_REASON, Dependency, OpinionRecord, Use, mark_undone, require_unused
from workflows.participation.opinions.intake.manual_entry import LISTED, Heard, as_new, begin_bringing, ensure_open
from workflows.participation.opinions.intake.moderation import MISTAKE, withhold
from workflows.participation.opinions.intake.subjects import Subjects
from workflows.participation.opinions.models import OpinionAct
from workflows.participation.opinions.register import LONGEST, enter
from workflows.participation.opinions.rounds import Round, note
from workflows.plans.models import IS_IN, Opinion
from workflows.plans.states import Way

if TYPE_CHECKING:
    from engine import UnitOfWork
    from workflows.participation.readers.opinions import OpinionList

LONGEST_SUBJECT: Final = 1_000
_AT_ONCE: Final = 500
_LATEST: Final = 10
_EXCERPT: Final = 60
_IMPORTED: Final = "imported"


class Fate(StrEnum):
    """What becomes of a line."""

    NEW = "new"
    KNOWN = "known"
    NO_TEXT = "no_text"
    TOO_LONG = "too_long"


NOT_TAKEN: Final = frozenset({Fate.NO_TEXT, Fate.TOO_LONG})


@dataclass(frozen=True, slots=True)
class Line:
    """A row of a list as it may be kept: nobody's name is in it."""

    at: Place
    heard: Heard
    known_by: str  # hashes of its text and of each cell beside that, blanks between; "-" for an empty cell
    mark: str


@dataclass(frozen=True, slots=True)
class Proposed:
    """A line with what becomes of it, and the object that it is about."""

    line: Line
    fate: Fate
    about: str | None
    is_repeated: bool  # the register has these words already


class FileLines(list[Line]):
    """The lines of a file with its interpretation, so that `take` can refuse them while a question is open."""

    def __init__(self, interpretation: Interpretation) -> None:
        super().__init__()
        self.interpretation = interpretation


def lines_of(read: OpinionList, way: Way) -> FileLines:
    """Return the lines of a file; `way` is that of those which name none."""
    lines, subject = FileLines(read.interpretation), cache(compared)
    for one in read.lines:
        day: dt.date | None = one.received.first if one.received else None
        heard = Heard(
            text=one.nameless, way=one.way or way.value, day=day, sector=one.sector or "", on_what=tidy(one.about)
        )
        words, cells = one.digest or digest_of(one.text), (day, one.sector, subject(one.about), one.way)
        beside = (hashlib.sha256(f"{words}{cell}".encode()).hexdigest()[:8] if cell else "-" for cell in cells)
        lines.append(Line(one.at, heard, " ".join([words, *beside]), one.mark))
    return lines


def mark_of(round_: Round, opinion_id: int) -> str:
    """Return by what an exported opinion is known when its file comes back."""
    return f"{round_.key}#{opinion_id}"


def preview(session: Session, round_: Round, lines: Sequence[Line]) -> list[Proposed]:
    """Tell what would become of each line.

    Raises:
        RoundNotOpen: The answers are closed.
    """
    ensure_open(round_)
    known, about = _known(session, round_, lines), cache(Subjects(session, round_).find)
    said = set(session.scalars(select(Opinion.digest).filter_by(consultation_id=round_.id).where(IS_IN)))
    return [
        Proposed(
            line,
            Fate.KNOWN if index in known else _fate(line.heard),
            about(line.heard.on_what),
            line.known_by.partition(" ")[0] in said,
        )
        for index, line in enumerate(lines)
    ]


def take(
    uow: UnitOfWork, round_: Round, lines: Sequence[Line], tell: Callable[[int, int], None] = lambda _done, _all: None
) -> list[Proposed]:
    """Let the new lines enter, and tell how far that has come; raises as `begin_bringing` does."""
    begin_bringing(uow, round_)
    if isinstance(lines, FileLines):
        require_answered(lines.interpretation)
    proposed = preview(uow.session, round_, lines)
    new = [one for one in proposed if one.fate is Fate.NEW]
    if not new:
        return proposed
    act = note(uow, round_, _IMPORTED, count=len(new))
    uow.session.flush()
    for start in range(0, len(new), _AT_ONCE):
        part = [
            as_new(
                uow,
                one.line.heard,
                channel=LISTED,
                about=one.about,
                once=f"{one.line.known_by}:{act.id}:{secrets.token_hex(8)}",
            )
            for one in new[start : start + _AT_ONCE]
        ]
        tell(start + len(enter(uow.session, round_, part)), len(new))
    return proposed


def imports_of(session: Session, round_: Round) -> list[tuple[OpinionAct, Opinion]]:
    """Return the latest imports that are not taken back, each with its first opinion."""
    acts = select(OpinionAct).filter_by(consultation_id=round_.id, act=_IMPORTED).order_by(OpinionAct.id.desc())
    found = (
        (one, session.scalar(imported_by(round_, one.id).limit(1)))
        for one in session.scalars(acts.limit(_LATEST)).all()
    )
    return [(act, first) for act, first in found if first]


def imports_without_file(session: Session, round_: Round) -> list[tuple[OpinionAct, Opinion]]:
    """Return the latest imports that cannot be undone from a stored file, because they are older than those."""
    latest = {dump(OpinionRecord(act.id)): (act, first) for act, first in imports_of(session, round_)}
    records = select(StoredImport.undo).filter_by(kind=ImportKind.OPINIONS.value, scope=str(round_.id))
    stored = set(session.scalars(records.where(StoredImport.undo.in_(latest))))
    return [one for record, one in latest.items() if record not in stored]


def first_entered_at(session: Session, round_: Round, which: ColumnElement[bool]) -> dt.datetime | None:
    """Return when the first of some opinions arrived. An imported one arrived with its import, whatever its date."""
    among = (Opinion.consultation_id == round_.id, which)
    is_imported = (Opinion.channel == LISTED) & Opinion.once.like("%:%:%") & Opinion.once.is_not(None)
    times = [session.scalar(select(func.min(Opinion.given_at)).where(*among, ~is_imported))]
    if once := session.scalar(select(Opinion.once).where(*among, is_imported).order_by(Opinion.id).limit(1)):
        times.append(session.scalar(select(OpinionAct.at).filter_by(id=int(once.split(":")[-2]))))
    return min(filter(None, times), default=None)


def take_back(uow: UnitOfWork, round_: Round, act_id: int) -> int:
    """Withhold what an import has added, as entered by mistake, and forget its lines.

    Raises `ImportInUse` if an opinion has been grouped, answered or published, and otherwise what `take` raises.
    """
    begin_bringing(uow, round_)
    require_unused(dependencies_of(uow.session, round_, act_id))
    imports = select(StoredImport).filter_by(kind=ImportKind.OPINIONS.value, scope=str(round_.id))
    if stored := uow.session.scalar(imports.filter_by(undo=dump(OpinionRecord(act_id)))):
        mark_undone(uow, stored)
    its = imported_by(round_, act_id).with_only_columns(Opinion.id).correlate(None)
    ids = uow.session.scalars(update(Opinion).where(Opinion.id.in_(its)).values(once=None).returning(Opinion.id)).all()
    return withhold(uow, round_, ids, MISTAKE, UNDO_REASON)


def undo_record(session: Session, round_: Round, taken: Sequence[Proposed]) -> OpinionRecord:
    """Return the record of the import that `take` has just made in this transaction."""
    newest = select(func.max(OpinionAct.id)).filter_by(consultation_id=round_.id, act=_IMPORTED)
    return OpinionRecord(session.scalar(newest) if any(one.fate is Fate.NEW for one in taken) else None)


def dependencies_of(session: Session, round_: Round, act_id: int) -> Iterator[Dependency]:
    """Yield the opinions of an import that have been grouped, answered or published."""
    used = Opinion.group_id.is_not(None) | Opinion.disposition.is_not(None) | (Opinion.public_text != "")
    for one in session.scalars(imported_by(round_, act_id).where(IS_IN, used)):
        use = Use.PUBLISHED if one.public_text else Use.ANSWERED if one.disposition else Use.GROUPED
        yield Dependency(use, excerpt(round_, one))


def excerpt(round_: Round, opinion: Opinion) -> str:
    """Return the number of an opinion and the start of its masked text."""
    text = tidy(round_.mask(opinion.text))
    return f"#{opinion.id} {text[:_EXCERPT]}{'…' if len(text) > _EXCERPT else ''}"


def imported_by(round_: Round, act_id: int) -> Select[Opinion]:
    """Return the query for the opinions that an import has added."""
    wanted = select(Opinion).filter_by(consultation_id=round_.id, channel=LISTED).order_by(Opinion.id)
    return wanted.where(Opinion.once.contains(f":{act_id}:"))


def _fate(heard: Heard) -> Fate:
    if len(heard.text) > LONGEST or len(heard.on_what) > LONGEST_SUBJECT:
        return Fate.TOO_LONG
    return Fate.NEW if heard.text.strip() else Fate.NO_TEXT


def _known(session: Session, round_: Round, lines: Sequence[Line]) -> set[int]:
    """Pair lines with opinions, one with one: by their mark, by all cells, then by the cells that both have."""
    rows = session.execute(select(Opinion.id, Opinion.channel, Opinion.once).filter_by(consultation_id=round_.id))
    kept = {mark_of(round_, one.id): (one.once or "") if one.channel == LISTED else "" for one in rows}
    known = {index for index, line in enumerate(lines) if kept.pop(line.mark, None) is not None}
    free: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for once in kept.values():
        words, _blank, cells = once.partition(":")[0].partition(" ")
        free[words][cells] += 1
    for is_exact in (True, False):
        for index in sorted(set(range(len(lines))) - known):
            words, _blank, cells = lines[index].known_by.partition(" ")
            alike = free[words]
            found = cells if is_exact else next((one for one in alike if alike[one] and _agree(one, cells)), "")
            if alike[found]:
                alike[found] -= 1
                known.add(index)
    return known


def _agree(cells: str, others: str) -> bool:
    return all(one == other or "-" in (one, other) for one, other in zip(cells.split(), others.split(), strict=True))
