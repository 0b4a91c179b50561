"""Reads the opinions from invited offices and from the meeting, a page at a time.

An opinion is a comment on a draft plan in a consultation round. Everyone who can see the plan may read these opinions,
but partners (outside organisations) do not see who gave them.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.form_values import blank_if_dash
from saanphaen.workflows.core.personal_data.masking import STAFF
from saanphaen.workflows.plans.consultation.consultations import BEFORE, MEETING
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion

PAGE: Final = 100
FROM_TASKS: Final = Opinion.channel.in_((BEFORE, MEETING))
"""The SQL condition for opinions given in tasks. Public, paper and imported opinions appear in the register."""


@dataclass(frozen=True, slots=True)
class OpinionView:
    """One opinion and its answer."""

    id: int
    sector: str
    speaker: str
    # The part of the plan that the opinion is about.
    on_what: str
    text: str
    channel: str
    given_at: dt.datetime
    # The kind of answer, such as accepted or declined.
    disposition: str | None
    reason: str
    office: str  # the position of the invited office that gave the opinion, if it has an inbox
    is_own: bool = False  # marks a partner's own opinion, because partners do not see speakers


def list_round_opinions(
    session: Session,
    consultation_id: int,
    offices: Mapping[str, str],
    *conditions: ColumnElement[bool],
    limit: int = PAGE,
    masked: bool = True,
) -> tuple[OpinionView, ...]:
    """Return the first matching opinions of a round. `offices` maps invited offices' names to their positions."""
    query = select(Opinion).where(Opinion.consultation_id == consultation_id, IS_ADMITTED, *conditions)
    # Masking hides personal data.
    mask: Callable[[str], str] = STAFF.mask if masked else str
    return tuple(
        OpinionView(
            id=opinion.id,
            sector=opinion.sector,
            speaker=mask(blank_if_dash(opinion.speaker)),
            on_what=mask(blank_if_dash(opinion.on_what)),
            text=mask(opinion.text),
            channel=opinion.channel,
            given_at=opinion.given_at,
            disposition=opinion.disposition,
            reason=mask(opinion.reason),
            office=offices.get(opinion.speaker, ""),
        )
        for opinion in session.scalars(query.order_by(Opinion.id).limit(limit))
    )


def redact_for_partner(opinions: Iterable[OpinionView], position: str, *, is_answered: bool) -> tuple[OpinionView, ...]:
    """Return opinions as a partner sees them: without speakers or unfinished answers, and with its own marked."""
    visible_opinions = (
        opinion if is_answered else replace(opinion, disposition=None, reason="") for opinion in opinions
    )
    return tuple(
        replace(opinion, speaker="", is_own=True)
        if position and opinion.office == position
        else replace(opinion, speaker="", office="")
        for opinion in visible_opinions
    )
