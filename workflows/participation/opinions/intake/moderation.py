"""Lets moderators admit opinions to the register, or withhold them with a ground and a reason.

A held opinion awaits moderation, and a withheld one has been rejected. A ground is one of the codes in `GROUNDS`, and
the reason is free text. A flood is a mass of opinions from one source, which share a `burst` label.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, update

from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.personal_data.patterns import THREAT
from saanphaen.workflows.participation.opinions.answers.agency_tasks import end_idle_tasks
from saanphaen.workflows.participation.opinions.answers.groups import regroup
from saanphaen.workflows.participation.opinions.errors import WithholdingRefused
from saanphaen.workflows.participation.opinions.intake.manual_entry import lock_round_for_entry
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round, record_action
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import OpinionState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MISTAKE: Final = "mistake"
GROUNDS: Final = ("personal", "sensitive", "abuse", THREAT, "spam", MISTAKE)
_BATCH_SIZE: Final = 5000
_IS_ACTIVE: Final = Opinion.state.in_([OpinionState.HELD, OpinionState.IN])


def admit_opinions(uow: UnitOfWork, round_: Round, ids: Sequence[int]) -> int:
    """Admit held or withheld opinions for answering, and return their number.

    The errors of `lock_round_for_entry` can be raised.
    """
    lock_round_for_entry(uow, round_)
    is_excluded = Opinion.state.in_([OpinionState.HELD, OpinionState.WITHHELD])
    if changed_ids := _update_opinions(uow, round_, ids, is_excluded, state=OpinionState.IN, ground="", ground_note=""):
        record_action(uow, round_, "let_in", count=len(changed_ids), text=format_id_ranges(changed_ids))
    return len(changed_ids)


def withhold(
    uow: UnitOfWork,
    round_: Round,
    ids: Sequence[int],
    ground: str,
    reason: str,
    *,
    read_individually: Sequence[int] = (),
) -> int:
    """Exclude opinions from answering and from the public site, and return their number.

    This is possible at any time. Opinions that were `read_individually` no longer count as part of a flood, so their
    senders are notified.

    Raises:
        NotAuthorized: The actor is not a drafter.
        WithholdingRefused: The ground or the reason is missing or invalid.
    """
    check_drafter(uow, round_)
    if ground not in GROUNDS:
        raise WithholdingRefused(field="ground")
    if not any(map(str.isalpha, reason)) or len(reason) > MAX_REASON_LENGTH:
        raise WithholdingRefused(field="reason")
    lock_round(uow.session, round_)
    _update_opinions(uow, round_, read_individually, _IS_ACTIVE, burst="")
    return exclude_opinions(uow, round_, ids, ground, reason)


def exclude_opinions(uow: UnitOfWork, round_: Round, ids: Sequence[int], ground: str, reason: str) -> int:
    """Withhold opinions of a locked round, and return their number. The caller checks the permission."""
    columns = {"state": OpinionState.WITHHELD, "ground": ground, "ground_note": reason, "public_text": None}
    if changed_ids := _update_opinions(uow, round_, ids, _IS_ACTIVE, **columns):
        if regroup(uow.session, round_, None, Opinion.state == OpinionState.WITHHELD):
            end_idle_tasks(uow, round_)
        record_action(
            uow, round_, f"withheld_{ground}", count=len(changed_ids), text=f"{reason}\n{format_id_ranges(changed_ids)}"
        )
    return len(changed_ids)


def format_id_ranges(ids: Sequence[int]) -> str:
    """Format opinion IDs for a history entry, such as #3–7 #9."""
    return " ".join(
        f"#{first}–{last}" if last > first else f"#{first}" for first, last in _consecutive_ranges(set(ids))
    )


def batch_ids(ids: Sequence[int]) -> Iterator[Sequence[int]]:
    """Split IDs into batches that fit into one SQL statement."""
    return (ids[start : start + _BATCH_SIZE] for start in range(0, len(ids), _BATCH_SIZE))


def _consecutive_ranges(ids: set[int]) -> Iterator[tuple[int, int]]:
    firsts = sorted(number for number in ids if number - 1 not in ids)
    lasts = sorted(number for number in ids if number + 1 not in ids)
    return zip(firsts, lasts, strict=True)


def _update_opinions(
    uow: UnitOfWork, round_: Round, ids: Sequence[int], condition: ColumnElement[bool], **columns: object
) -> list[int]:
    statement = (
        update(Opinion).where(Opinion.consultation_id == round_.id, condition).values(columns).returning(Opinion.id)
    )
    return [
        opinion_id
        for batch in batch_ids(ids)
        for opinion_id in uow.session.scalars(statement.where(Opinion.id.in_(batch)))
    ]
