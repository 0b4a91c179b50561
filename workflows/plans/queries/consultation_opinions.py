"""What the invited wrote and what was said in the meeting, a page at a time: all who see a plan read it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from workflows.core.form_values import unless_dash
from workflows.core.personal_data.masking import STAFF
from workflows.plans.consultation.consultations import BEFORE, MEETING
from workflows.plans.models import IS_IN, Opinion

PAGE: Final = 100
FROM_TASKS: Final = Opinion.channel.in_((BEFORE, MEETING))
"""Of opinions; what came by the public site, on paper or in a list is read in the register."""


@dataclass(frozen=True, slots=True)
class OpinionView:
    """One opinion and its answer."""

    id: int
    sector: str
    speaker: str
    on_what: str
    text: str
    channel: str
    given_at: dt.datetime
    disposition: str | None
    reason: str
    office: str  # the position of the invited office in whose name it stands, where that has an inbox here
    is_own: bool = False  # told to a partner, who reads no speakers


def spoken_in(
    session: Session,
    consultation_id: int,
    offices: Mapping[str, str],
    *which: ColumnElement[bool],
    most: int = PAGE,
    masked: bool = True,
) -> tuple[OpinionView, ...]:
    """Return the first of some opinions of a round; `offices` are the positions of the invited by their names."""
    wanted = select(Opinion).where(Opinion.consultation_id == consultation_id, IS_IN, *which)
    mask: Callable[[str], str] = STAFF.mask if masked else str
    return tuple(
        OpinionView(
            one.id, one.sector, mask(unless_dash(one.speaker)), mask(unless_dash(one.on_what)), mask(one.text),
            one.channel, one.given_at, one.disposition, mask(one.reason), offices.get(one.speaker, ""),
        )
        for one in session.scalars(wanted.order_by(Opinion.id).limit(most))
    )  # fmt: skip


def for_a_partner(opinions: Iterable[OpinionView], position: str, *, is_answered: bool) -> tuple[OpinionView, ...]:
    """Return them without speakers, the own ones marked, and without answers on which the unit still works."""
    told = (one if is_answered else replace(one, disposition=None, reason="") for one in opinions)
    return tuple(
        replace(one, speaker="", is_own=True)
        if position and one.office == position
        else replace(one, speaker="", office="")
        for one in told
    )
