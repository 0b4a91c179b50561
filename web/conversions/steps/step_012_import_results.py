"""Stores the results of imported staff lists and project lists in the shape that their pages read."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import asdict
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.store import outcome_of
from saanphaen.workflows.organization.staff_import.reasons import LineIssue, StaffImportReason
from saanphaen.workflows.organization.staff_import.report import Rejection, StaffImportReport

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _finished_imports(read: UnitOfWork) -> Iterable[int]:
    kinds = (ImportKind.STAFF.value, ImportKind.CONTENT.value)
    query = select(StoredImport.id).where(StoredImport.kind.in_(kinds), StoredImport.outcome.is_not(None))
    return read.session.scalars(query)


def _convert_result(uow: UnitOfWork, import_id: int, _installation: Installation) -> None:
    stored = uow.session.get_one(StoredImport, import_id)
    outcome = outcome_of(stored)
    if stored.kind == ImportKind.STAFF and "report" not in outcome:
        stored.outcome = json.dumps(_with_report(outcome), ensure_ascii=False)
    elif stored.kind == ImportKind.CONTENT and "row_notices" not in outcome:
        stored.outcome = json.dumps(outcome | {"row_notices": outcome.get("notices", [])}, ensure_ascii=False)


def _with_report(outcome: dict[str, Any]) -> dict[str, Any]:
    """Move the stored sentences into a report. They stay in the language of the person who imported the list."""
    reasons = [LineIssue(StaffImportReason.WORDED, text=sentence) for sentence in outcome.pop("reasons", ())]
    rejections = [Rejection(reason, other_row=None, question=None) for reason in reasons]
    report = StaffImportReport(rejections, appointed=(), vacant=(), names={}, remarks=outcome.pop("staffing", ()))
    return outcome | {"report": asdict(report)}


CONVERSION: Final = Conversion("Converting the results of imports", _finished_imports, _convert_result, batch_size=20)
