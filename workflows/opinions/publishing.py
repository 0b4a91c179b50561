"""Publishing a round: its proofs are kept as they stand, and what is promised enters the register of remarks."""

from __future__ import annotations

import datetime as dt
import hashlib
from typing import Final

import orjson
from sqlalchemy import update
from sqlalchemy.orm import Session

from engine import Actor, attest
from workflows.opinions.effects import Drafts, effects_of
from workflows.opinions.models import OpinionAct
from workflows.opinions.report import rows_of, written
from workflows.opinions.rounds import Round
from workflows.plans.carrying import PROMISED_IN, due_year
from workflows.plans.consultation.consultations import NEEDS_EFFECT
from workflows.plans.editions.documents import drafters_of
from workflows.plans.models import HAS_OPINIONS, Cycle, Effect, Observation, OpinionGroup
from workflows.plans.states import EffectKind, ObservationState

PUBLISHED: Final = "answers_published"


def publish(session: Session, round_: Round, *, edition: int | None, actor: Actor, now: dt.datetime) -> None:
    """Make the answers final and public, with the edition that came of them; the caller has asked the gate."""
    held, drafts = round_.consultation, Drafts(session, round_, edition)
    for effect in effects_of(session, round_, NEEDS_EFFECT):
        if proof := drafts.proof_of(effect):
            effect.proof = written(proof)
            if effect.kind == EffectKind.OBSERVATION:
                effect.observation_id = _observe(session, round_, effect, now)
    # From now on an answer stands even if its last opinion is withdrawn; one that reaches nobody never does.
    session.execute(
        update(OpinionGroup).filter_by(consultation_id=round_.id).where(~HAS_OPINIONS).values(disposition=None)
    )
    held.published_at, held.amended_number = now, edition if edition != held.edition_number else None
    session.flush()
    rows = rows_of(session, round_)
    count = sum(one.count for one in rows)
    sha256 = hashlib.sha256(orjson.dumps(sorted((one.id, one.disposition, one.reason) for one in rows))).hexdigest()
    by = {"actor": actor.id, "capacity": actor.capacity, "at": now}
    session.add(OpinionAct(consultation_id=round_.id, act="published", count=count, text=sha256, **by))
    if rows:
        attest(session, PUBLISHED, {"round": held.round, "opinions": count, "sha256": sha256}, by=actor)
    session.flush()


def _observe(session: Session, round_: Round, effect: Effect, now: dt.datetime) -> int:
    document, group = round_.document, session.get_one(OpinionGroup, effect.group_id)
    remark = Observation(
        document_id=document.id, unit=document.unit, body=PROMISED_IN, owner=drafters_of(document),
        text=": ".join(filter(None, [group.topic, effect.text])), raised_on=round_.consultation.edition_number,
        due_fiscal_year=due_year(session.get_one(Cycle, document.cycle_id), None), state=ObservationState.OPEN,
        raised_at=now, proof="", about=group.about,
    )  # fmt: skip
    session.add(remark)
    session.flush()
    return remark.id
