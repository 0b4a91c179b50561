"""What the audit trail says of the papers that were sent on or decided on: enough to prove them (docs/audit.md)."""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy.orm import Session

from engine import Actor
from workflows.plans.documents import files_of, hash_of
from workflows.plans.files import Upload, with_successors
from workflows.plans.models import Decision, Document, Edition, PlanFile
from workflows.plans.package import kept_with
from workflows.plans.printing import printed_from
from workflows.plans.states import Outcome
from workflows.plans.warrants import warrant_of

SENT: Final = "edition_sent"
DECIDED: Final = "edition_decided"
AUTHORITY: Final = "authority"
PRINTED: Final = "printed"
SUPERSEDED_BY: Final = "superseded_by"


def papers_of(session: Session, document: Document, edition: Edition) -> dict[str, object]:
    """Return an edition with its hash, files and printed papers, and what is with the plan as a whole just now."""
    files = files_of(session, edition)
    printed = printed_from(session, files)
    return {
        "plan": document.plan_key,
        "edition": edition.number,
        "hash": hash_of(files),
        "files": [_listed(file) for file in files],
        "kept": [_listed(file, others) for file, others in with_successors(kept_with(session, document))],
        **({PRINTED: printed} if printed else {}),
    }


def decided_on(session: Session, document: Document, edition: Edition, decision: Decision) -> dict[str, object]:
    """Return who has decided what, and on which papers."""
    said: dict[str, object] = {"body": str(decision.body), "outcome": str(decision.outcome), "decision": decision.id}
    said["word"] = decision.word
    if decision.corrects is not None:
        said["corrects"] = decision.corrects
    if decision.outcome != Outcome.SKIPPED:
        said |= by_what_right(session, Actor(decision.actor, decision.capacity), decision.at)
    return papers_of(session, document, edition) | said


def by_what_right(session: Session, actor: Actor, now: dt.datetime) -> dict[str, object]:
    """Return what the register, which no hash covers, says just now of whoever decides."""
    return {AUTHORITY: warrant_of(session, actor, now).written()}


def _listed(file: PlanFile, successors: tuple[Upload, ...] = ()) -> dict[str, object]:
    said: dict[str, object] = {"role": str(file.role), "name": file.name, "sha256": file.sha256}
    if successors:
        said[SUPERSEDED_BY] = [one.sha256 for one in successors]
    return said
