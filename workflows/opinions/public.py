"""What anybody may read: public pages ask here, and get only sealed editions, opened rounds and released texts."""

from __future__ import annotations

import datetime as dt
import threading
from collections import OrderedDict
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.content.kinds import Body, Section
from workflows.content.rows import from_file
from workflows.content.sealing import sealed_bytes
from workflows.content.tree import Content
from workflows.opinions.rounds import Round, get_round
from workflows.organization.models import Unit
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.states import EditionState, FileRole, Level

_MOST_BYTES: Final = 8_000_000
"""Of the files whose content a process keeps beside the one read last."""
_contents: Final[OrderedDict[str, tuple[int, Content]]] = OrderedDict()
_turn: Final = threading.Lock()


@dataclass(frozen=True, slots=True)
class PublicRound(Round):
    """A round with what its public pages are headed and addressed by."""

    unit: Unit
    is_open: bool  # the public may send opinions now

    @property
    def at(self) -> dict[str, Any]:
        """What its addresses are made of."""
        cycle = self.document.plan_key.rpartition("/")[0]
        return {"unit": self.unit.code, "cycle": cycle, "number": self.consultation.round}


def public_unit(session: Session, code: str) -> Unit:
    """Return a province or cluster, however its code is capitalised.

    Raises:
        PlanNotFound: There is none.
    """
    unit = session.get(Unit, code.upper()) if code.isprintable() else None
    if unit is None or unit.kind not in set(Level):
        raise PlanNotFound(f"Expected a province or cluster {code!r}, but there is none.", plan=code)
    return unit


def public_round(session: Session, unit: str, cycle: str, number: int, *, now: dt.datetime) -> PublicRound:
    """Return a round whose window has opened, or whose answers were published.

    Raises:
        PlanNotFound: There is none, or it is not public.
    """
    key = f"{cycle}/{public_unit(session, unit).code}/{number}"
    found = get_round(session, key) if key.isprintable() else None
    if found is None or not (found.consultation.window_opens_at or found.consultation.published_at):
        raise PlanNotFound(f"Expected a public round {key!r}, but there is none.", plan=key)
    return as_public(session, found, now=now)


def as_public(session: Session, round_: Round, *, now: dt.datetime) -> PublicRound:
    """Return a round as public pages name it, for whoever may know of it."""
    opens, closes = round_.consultation.window_opens_at, round_.consultation.window_closes_at
    is_open = bool(round_.takes_opinions and opens and closes and opens <= now <= closes)
    return PublicRound(round_.consultation, round_.document, session.get_one(Unit, round_.document.unit), is_open)


def find_draft(session: Session, round_: Round) -> Content | None:
    """Return the content that was put before the public; None where there are only files, or it never was."""
    shown = round_.consultation.edition_number if round_.consultation.window_opens_at else None
    return find_sealed(session, round_.document, shown)


def find_sealed(session: Session, document: Document, number: int | None) -> Content | None:
    """Return the content of an edition if it is sealed; it is read once for many callers."""
    file = next(iter(_sealed_files(session, document, number, FileRole.CONTENT)), None)
    if file is None:
        return None
    with _turn:
        known = _contents.get(file.sha256)
    known = known or (file.size, from_file(sealed_bytes(session, file.sha256)))
    with _turn:
        _contents[file.sha256] = known
        _contents.move_to_end(file.sha256)
        while sum(size for size, _content in _contents.values()) - file.size > _MOST_BYTES:
            _contents.popitem(last=False)
    return known[1]


def passages_of(body: Body) -> list[str]:
    """Return the paragraphs of an object, empty ones too: an opinion's `passage` counts them from 1."""
    return ["".join(run.text for run in block.runs) for block in body.blocks] if isinstance(body, Section) else []


def _sealed_files(session: Session, document: Document, number: int | None, role: FileRole) -> list[PlanFile]:
    edition = (Edition.document_id == document.id, Edition.number == number, Edition.state != EditionState.DRAFT)
    wanted = select(PlanFile).join(Edition, Edition.id == PlanFile.edition_id).where(*edition, PlanFile.role == role)
    return [file for file in session.scalars(wanted.order_by(PlanFile.id)) if not file.withheld]
