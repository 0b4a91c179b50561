"""Finds the command that undoes an import."""

from __future__ import annotations

from typing import Final

from workflows.imports.models import StoredImport
from workflows.undo.budget import UndoBudgetImport
from workflows.undo.command import UndoImport
from workflows.undo.content import UndoContentImport
from workflows.undo.data import UndoDataImport
from workflows.undo.holidays import UndoHolidayImport
from workflows.undo.opinions import UndoOpinionImport
from workflows.undo.progress import UndoProgressImport
from workflows.undo.references import UndoTreeImport
from workflows.undo.screening import UndoScreeningImport
from workflows.undo.spending import UndoSpendingImport
from workflows.undo.staff import UndoStaffImport
from workflows.undo.stakeholders import UndoStakeholderImport
from workflows.undo.surveys import UndoSurveyImport

UNDO_COMMANDS: Final[tuple[type[UndoImport], ...]] = (
    UndoBudgetImport,
    UndoContentImport, UndoDataImport, UndoHolidayImport, UndoOpinionImport, UndoStaffImport, UndoTreeImport,
    UndoSpendingImport,
    UndoProgressImport,
    UndoScreeningImport,
    UndoSurveyImport,
    UndoStakeholderImport,
)  # fmt: skip


def undo_command(stored: StoredImport, *, operator: str = "") -> UndoImport:
    """Return the command for an import of any kind."""
    return next(one for one in UNDO_COMMANDS if stored.kind in one.imports)(stored.id, stored.name, operator)
