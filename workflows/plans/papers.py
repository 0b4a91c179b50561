"""What the audit trail says of the papers that were sent on or decided on: enough to prove them (docs/audit.md)."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from sqlalchemy.orm import Session

from workflows.plans.documents import files_of, hash_of
from workflows.plans.models import Decision, Document, Edition, PlanFile
from workflows.plans.package import kept_with

SENT: Final = "edition_sent"
DECIDED: Final = "edition_decided"


def papers_of(session: Session, document: Document, edition: Edition) -> dict[str, object]:
    """Return an edition with its hash and files, and the files that are with the plan as a whole just now."""
    files = files_of(session, edition)
    return {
        "plan": document.plan_key,
        "edition": edition.number,
        "hash": hash_of(files),
        "files": _listed(files),
        "kept": _listed(kept_with(session, document)),
    }


def decided_on(session: Session, document: Document, edition: Edition, decision: Decision) -> dict[str, object]:
    """Return who has decided what, and on which papers."""
    said: dict[str, object] = {"body": str(decision.body), "outcome": str(decision.outcome), "decision": decision.id}
    said["word"] = decision.word
    if decision.corrects is not None:
        said["corrects"] = decision.corrects
    return papers_of(session, document, edition) | said


def _listed(files: Sequence[PlanFile]) -> list[dict[str, str]]:
    return [{"role": str(file.role), "name": file.name, "sha256": file.sha256} for file in files]
