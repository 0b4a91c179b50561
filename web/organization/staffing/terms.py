"""Holdings and acting orders as pages show them: who, in which position, by which order, from when to when."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from engine import SYSTEM
from web.core.composition import Reading, directory
from web.core.display.acting_orders import order_in_words
from web.core.display.change_authors import with_approver
from web.core.text import labels
from web.core.text.formatting import bangkok_date, long_date, short_date
from web.core.users.former_names import NamesThen
from workflows.organization.approvals.authors import authors_of, enders_of
from workflows.organization.models import ActingOrder, Correction, Holding
from workflows.organization.positions.corrections import UNTOLD

_ENDS: Final = frozenset({"valid_to", "left_at"})
_MOMENTS: Final = _ENDS | {"valid_from", "closed_at"}


@dataclass(frozen=True, slots=True)
class Term:
    """A holding or an acting order, as a page shows it."""

    id: int
    act: str  # the end of what it asks for: `holding` or `order`
    person_id: str
    person: str
    position: str
    words: str  # by which order; of a holder the title of the job
    start: dt.datetime
    end: dt.datetime | None
    now: bool
    over: bool
    reason: str
    never: bool  # called off before it began, or a mistake
    ended: bool  # because somebody said so, which can be taken back
    noted: Sequence[str]  # when first and last day were written, where that was later
    by: Sequence[str]  # who has entered an order, and who has ended it or a holding


def as_terms(read: Reading, rows: Sequence[Holding | ActingOrder]) -> list[Term]:
    """Return holdings and orders as pages show them: what goes on first, then what comes, then what was."""
    authors, enders = authors_of(read.session, rows), enders_of(read.session, rows)
    named = {row.person_id for row in rows}.union(*authors, *enders)
    names = directory().names_then(read.session, named)
    terms = []
    for row, (author, approver), ender in zip(rows, authors, enders, strict=True):
        never = row.valid_to is not None and row.valid_to <= row.valid_from
        over = never or (row.valid_to is not None and row.valid_to <= read.now)
        by_order = isinstance(row, ActingOrder)
        words = order_in_words(row) if isinstance(row, ActingOrder) else row.title
        then = row.recorded_at if by_order else row.valid_to if over else None
        terms.append(
            Term(
                row.id, "order" if by_order else "holding", row.person_id, names.shown(row.person_id, then),
                row.position, words, row.valid_from, row.valid_to, not over and row.valid_from <= read.now, over,
                row.end_reason, never, row.ended_by is not None, () if never else tuple(_noted(row)),
                tuple(_by(row, author, approver, ender, names)),
            )
        )  # fmt: skip
    return sorted(terms, key=lambda term: (term.never, term.over, not term.now))


def _noted(row: Holding | ActingOrder) -> Iterator[str]:
    """Yield when days were written that lay in the past by then: up to that moment the register said otherwise."""
    if bangkok_date(row.recorded_at) > bangkok_date(row.valid_from):
        yield str(_("beginning entered on %(date)s", date=short_date(row.recorded_at)))
    if row.acted_until is not None:
        yield str(_("end entered on %(date)s", date=short_date(row.acted_until)))


def _by(
    row: Holding | ActingOrder, author: str, approver: str, ender: tuple[str, str], names: NamesThen
) -> Iterator[str]:
    by_two = approver not in {"", author}
    if by_two or (isinstance(row, ActingOrder) and author != SYSTEM.id):
        yield str(_("entered by %(who)s", who=names.shown(author, row.recorded_at)))
    if by_two:
        yield f"{_('Approved by')}: {names.shown(approver, row.recorded_at)}"
    if row.ended_by is not None and row.ended_by != SYSTEM.id:
        yield str(_("ended by %(who)s", who=with_approver(names, *ender, row.ended_at)))


@dataclass(frozen=True, slots=True)
class Corrected:
    """A value that was corrected, as a page shows it."""

    what: str
    before: str
    after: str  # as `before`, empty where nothing is kept of it
    recorded_at: dt.datetime
    recorded_by: str
    reason: str
    request_id: int | None


def as_corrected(rows: Sequence[Correction]) -> list[Corrected]:
    """Return corrections as pages show them: moments as days."""
    return [
        Corrected(
            row.what,
            _value(row.what, row.before),
            _value(row.what, row.after),
            row.recorded_at,
            row.recorded_by,
            row.reason,
            row.request_id,
        )
        for row in rows
    ]


def _value(what: str, kept: str | None) -> str:
    """Return a value of the register in words; empty where it is not known any more."""
    if kept is None or what in UNTOLD:
        return ""
    if what == "owes_data":
        return str(_("yes") if kept == str(True) else _("no"))
    if what == "sector":
        return str(labels.SECTORS.get(kept) or _("not invited"))
    if what not in _MOMENTS or not kept:
        return kept or "–"
    moment = dt.datetime.fromisoformat(kept)
    return long_date(moment - dt.timedelta(microseconds=1) if what in _ENDS else moment)
