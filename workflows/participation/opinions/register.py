"""Adds opinions to a round. The opinions of every channel are stored through this module."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, fields
from typing import Final

from sqlalchemy import case, insert, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.participation.opinions.errors import OpinionRefused, RoundNotOpen
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round
from saanphaen.workflows.plans.models import Consultation, Document, Opinion
from saanphaen.workflows.plans.states import OpinionChannel, OpinionState

MAX_OPINION_LENGTH: Final = 5000
# Without `render_nulls`, only neighbouring rows with the same empty columns would share a statement.
_INSERT: Final = insert(Opinion).execution_options(render_nulls=True)


@dataclass(frozen=True, slots=True, kw_only=True)
class NewOpinion:
    """An opinion that is about to be stored. The fields are named after the columns of `Opinion`."""

    text: str
    # how the sender gave it
    way: OpinionChannel
    # how it was entered, such as "site" or "list"
    channel: str
    given_at: dt.datetime
    state: OpinionState = OpinionState.IN
    sector: str = ""
    speaker: str = ""
    # the subject as text
    on_what: str = ""
    # the UID of the part of the plan that it concerns
    about: str | None = None
    # the paragraph of that part, from 1
    passage: int | None = None
    area: str = ""
    # the idempotency key
    once: str | None = None
    # the space-separated reasons for holding it for moderation
    held_for: str = ""
    # the label of the flood of submissions that it belongs to
    burst: str = ""
    entered_by: str | None = None


def add_opinions(session: Session, round_: Round, new_opinions: Sequence[NewOpinion]) -> list[Opinion]:
    """Store opinions with their original text.

    The caller must have checked the permission, and that no opinion has the same idempotency key (`once`).

    Raises:
        RoundNotOpen: The answers are closed, and an opinion is not meant for the next round.
        OpinionRefused: A text is empty or too long.
    """
    rows = _rows_to_store(session, round_, new_opinions)
    return list(session.scalars(_INSERT.returning(Opinion, sort_by_parameter_order=True), rows)) if rows else []


def add_opinions_in_bulk(session: Session, round_: Round, new_opinions: Sequence[NewOpinion]) -> None:
    """Store opinions like `add_opinions`, without the cost of loading them."""
    if rows := _rows_to_store(session, round_, new_opinions):
        session.execute(_INSERT, rows)


def _rows_to_store(session: Session, round_: Round, new_opinions: Sequence[NewOpinion]) -> list[dict[str, object]]:
    """Lock the round, check that it takes these opinions, and return their columns."""
    lock_round(session, round_, shared=True)
    if not round_.takes_opinions and any(opinion.state != OpinionState.NEXT for opinion in new_opinions):
        raise RoundNotOpen(round=round_.key)
    for opinion in new_opinions:
        if not opinion.text.strip() or len(opinion.text) > MAX_OPINION_LENGTH:
            raise OpinionRefused(
                f"Expected a text of 1 to {MAX_OPINION_LENGTH} characters, but got {len(opinion.text)}.", field="text"
            )
    round_columns = {"consultation_id": round_.id, "edition": round_.consultation.edition_number, "reason": ""}
    names = [field.name for field in fields(NewOpinion)]
    return [
        {name: getattr(opinion, name) for name in names} | round_columns | {"digest": digest_of(opinion.text)}
        for opinion in new_opinions
    ]


def carry_over_late_opinions(session: Session, round_: Round) -> None:
    """Move the late opinions of the unit's earlier rounds into this round. Flagged opinions become held."""
    unit_round_ids = select(Consultation.id).join(Document).where(Document.unit == round_.document.unit)
    waiting = (Opinion.consultation_id.in_(unit_round_ids), Opinion.state == OpinionState.NEXT)
    state = case((Opinion.held_for == "", OpinionState.IN.value), else_=OpinionState.HELD.value)
    # A form's token is valid for one round only.
    idempotency_key = case((Opinion.channel != "site", Opinion.once))
    columns = {"consultation_id": round_.id, "state": state, "passage": None, "once": idempotency_key}
    session.execute(update(Opinion).where(*waiting).values(columns))
