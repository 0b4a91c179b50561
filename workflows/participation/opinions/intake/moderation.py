"""A person lets opinions into the register, or withholds them with a ground and a reason."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, update

from workflows.core.personal_data.patterns import THREAT
from workflows.participation.opinions.answers.agency_tasks import end_idle_tasks
from workflows.participation.opinions.answers.groups import regroup
from workflows.participation.opinions.errors import WithholdingRefused
from workflows.participation.opinions.intake.manual_entry import begin_bringing
from workflows.participation.opinions.rounds import Round, check_drafter, lock, note
from workflows.plans.models import Opinion
from workflows.plans.states import OpinionState

if TYPE_CHECKING:
    from engine import UnitOfWork

MISTAKE: Final = "mistake"
GROUNDS: Final = ("personal", "sensitive", "abuse", THREAT, "spam", MISTAKE)
LONGEST_REASON: Final = 1000
_AT_ONCE: Final = 5000


def let_in(uow: UnitOfWork, round_: Round, ids: Sequence[int]) -> int:
    """Have held or withheld opinions answered; returns how many. Raises as `begin_bringing` does."""
    begin_bringing(uow, round_)
    outside = Opinion.state.in_([OpinionState.HELD, OpinionState.WITHHELD])
    if done := _change(uow, round_, ids, outside, state=OpinionState.IN, ground="", ground_note=""):
        note(uow, round_, "let_in", count=len(done), text=numbered(done))
    return len(done)


def withhold(
    uow: UnitOfWork, round_: Round, ids: Sequence[int], ground: str, reason: str, *, singly: Sequence[int] = ()
) -> int:
    """Take opinions out of answering and off the site, at any time; senders of those read `singly` are written to.

    Raises:
        NotAuthorized: The actor is no drafter.
        WithholdingRefused: Ground or reason lacks.
    """
    check_drafter(uow, round_)
    if ground not in GROUNDS:
        raise WithholdingRefused(field="ground")
    if not any(map(str.isalpha, reason)) or len(reason) > LONGEST_REASON:
        raise WithholdingRefused(field="reason")
    lock(uow.session, round_)
    stands = Opinion.state.in_([OpinionState.HELD, OpinionState.IN])
    _change(uow, round_, singly, stands, burst="")
    said = {"state": OpinionState.WITHHELD, "ground": ground, "ground_note": reason, "public_text": None}
    if done := _change(uow, round_, ids, stands, **said):
        if regroup(uow.session, round_, None, Opinion.state == OpinionState.WITHHELD):
            end_idle_tasks(uow, round_)
        note(uow, round_, f"withheld_{ground}", count=len(done), text=f"{reason}\n{numbered(done)}")
    return len(done)


def numbered(ids: Sequence[int]) -> str:
    """Return which opinions an act was about, for its record: #3–7 #9."""
    return " ".join(f"#{first}–{last}" if last > first else f"#{first}" for first, last in _runs(set(ids)))


def in_parts(ids: Sequence[int]) -> Iterator[Sequence[int]]:
    """Return as many at a time as one statement takes."""
    return (ids[start : start + _AT_ONCE] for start in range(0, len(ids), _AT_ONCE))


def _runs(ids: set[int]) -> Iterator[tuple[int, int]]:
    firsts, lasts = (sorted(one for one in ids if one + step not in ids) for step in (-1, 1))
    return zip(firsts, lasts, strict=True)


def _change(uow: UnitOfWork, round_: Round, ids: Sequence[int], only: ColumnElement[bool], **to: object) -> list[int]:
    changing = update(Opinion).where(Opinion.consultation_id == round_.id, only).values(to).returning(Opinion.id)
    return [one for part in in_parts(ids) for one in uow.session.scalars(changing.where(Opinion.id.in_(part)))]
