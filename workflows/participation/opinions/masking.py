"""Masks personal data in opinions, such as ID and phone numbers, according to the reader.

Only the plan's drafters, who moderate the opinions, see everything. Partner organisations also see no names, and
only the wording that a moderator has left for the public.

Pass any row that you load yourself through `masked_row`, and search with `OpinionFilter.conditions`. A new task form
field with citizens' words belongs in `_OPINION_FIELDS` of `masked_variables`.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from typing import Final, TypeVar

from sqlalchemy.orm import Session

from saanphaen.workflows.core.personal_data.masking import PUBLIC, STAFF
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.access.partner_masking import compile_name_pattern, names_on_record
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import Opinion, OpinionGroup

_Row = TypeVar("_Row", Opinion, OpinionGroup, OpinionHistoryEntry)
_FREE_TEXT: Final = frozenset(
    {"text", "on_what", "speaker", "reason", "ground_note", "public_text", "topic", "passed_to", "reply"}
)


def round_for_reader(session: Session, round_: Round, positions: Collection[str], *, is_partner: bool = False) -> Round:
    """Return a round with the masking profile for a reader in these positions."""
    if planner_group_of(round_.document) in positions:
        return replace(round_, profile=None)
    if is_partner:
        names = compile_name_pattern(names_on_record(session, round_.document.id))
        return replace(round_, profile=replace(PUBLIC, known_names=names), is_read_by_partner=True)
    return replace(round_, profile=STAFF)


def masked_row(round_: Round, row: _Row) -> _Row:
    """Return a row as the round's reader may see it. A masked row is a copy that belongs to no session."""
    if round_.profile is None:
        return row
    values = {column.key: getattr(row, column.key) for column in row.__table__.columns}
    shown = dict(values)
    if round_.is_read_by_partner and isinstance(row, Opinion):
        shown["text"], shown["on_what"] = row.outside_words
    masked = {name: round_.mask(value) if value and name in _FREE_TEXT else value for name, value in shown.items()}
    if "digest" in values and masked["text"] != values["text"]:
        masked |= {"digest": "", "alike": ""}  # a hash of the text would confirm a guessed number
    return row if masked == values else type(row)(**masked)
