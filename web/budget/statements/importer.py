"""The import of the budget bill, the budget act or an allotment.

These are the stages of a budget, and the ledger stores each as a statement. The preview compares the file with the
statement of the same or the previous stage.
"""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from typing import Any, Final, Self

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.layout import load_writable_year
from saanphaen.web.budget.monitoring.withdrawal_figures import year_figures
from saanphaen.web.budget.statements import labels
from saanphaen.web.budget.statements.comparison import StatementComparison, statement_label
from saanphaen.web.budget.statements.details_form import DetailsForm, initial_day, sent_day
from saanphaen.web.budget.withdrawal_dependents import year_dependents
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Parameter, QueryOrAction
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.text.imports.causes import notices, province_warnings
from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding
from saanphaen.web.imports.flow import ReadingRefused
from saanphaen.web.imports.importer import ImportPage, TableImporter
from saanphaen.web.imports.pages import reasons_workbook
from saanphaen.workflows.budget.ledger import imports
from saanphaen.workflows.budget.ledger.balances.revision import ledger_revision
from saanphaen.workflows.budget.ledger.command_support import writable_year
from saanphaen.workflows.budget.ledger.statements import NewStatement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.imports.drafts import update_draft
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.store import outcome_of

_REJECTED_CODES: Final = (Code.UNREADABLE, Code.ROW_UNUSED)


class StageChoice(QueryOrAction):
    """The stage that the upload form sent, and the one that a link suggests."""

    stage = Parameter(str)
    kind = Parameter(str)


class BudgetImporter(TableImporter):
    """Imports a statement into a budget year, for the planners of its unit."""

    kind = ImportKind.BUDGET
    title = _l("Import a budget file")
    has_account = True
    _prepared: tuple[NewStatement, NewStatement | None]  # The file and its letter, which `prepare` sets.

    def __init__(self, read: Reading, year_id: int) -> None:
        frame = load_writable_year(read, year_id)
        self.year_id = year_id
        self.scope = str(year_id)
        self.province = frame.year.unit
        self.fiscal_year = frame.year.fiscal_year
        self._details: DetailsForm | None = None

    @classmethod
    @override
    def for_scope(cls, read: Reading, scope: str, /) -> Self:
        return cls(read, int(scope))

    @override
    def undo_figures(self, session: Session, _stored: StoredImport, /) -> dict[str, str]:
        return year_figures(self.year_id, session)

    @classmethod
    @override
    def undo_dependents(cls, session: Session, stored: StoredImport, /) -> dict[Hashable, str]:
        return year_dependents(int(stored.scope), session)

    @override
    def url(self, import_id: int | None = None, /) -> str:
        if import_id:
            return url_for("imports.show", import_id=import_id)
        return url_for("budget_statements.upload", year_id=self.year_id)

    @override
    def form(self, _read: Reading, /) -> ImportPage:
        choice = StageChoice()
        return ImportPage(
            "budget/statements/upload.html",
            {"stages": imports.STAGES, "selected_stage": choice.stage or choice.kind, "words": labels},
        )

    @override
    def reader(self, _name: str, options: Mapping[str, Any], /) -> imports.BudgetReader:
        if options.get("stage") not in imports.STAGES:
            raise ReadingRefused(_("Choose whether the file is the bill, the act or an allotment."))
        return imports.BudgetReader(self.province, self.fiscal_year, options["stage"])

    @override
    def save_draft(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        form = DetailsForm(uow, stored, sent_day() or bangkok_date(uow.now))
        form.validate()
        update_draft(stored, details=form.draft())

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        stage = imports.stage_of(stored)
        related = imports.related_statements(read.session, self.year_id, stage)
        base = next(
            (statement for statement in related if statement.kind in imports.STAGES[: imports.STAGES.index(stage) + 1]),
            None,
        )
        replaces = base is not None and base.kind == stage
        lines = imports.paired_lines(read.session, stored, related)
        compared = StatementComparison(
            imports.total_lines(read.session, base) if base else [],
            lines,
            is_instalment=stage is StatementKind.ALLOTMENT and not replaces,
        )
        today = bangkok_date(read.now)
        form = self._details or DetailsForm(read, stored, initial_day(stored, today) or today)
        effect = self._effect(read, stored)
        latest = imports.latest_totals(read.session, self.year_id, stage)
        context = {
            "compared": compared,
            "first": next(iter(lines), None),
            "base_label": statement_label(base) if base else "",
            "replaces": replaces,
            "effect": effect,
            "is_unseen": self._details is not None and not form.was_shown(effect),
            "details_form": form,
            "latest_label": statement_label(latest) if latest else "",
        }
        return ImportPage("budget/statements/preview.html", context | _findings_context(stored))

    def _effect(self, read: Reading, stored: StoredImport) -> str:
        """Return "history" for a file that would not count under the entered date, and otherwise "current"."""
        day = self._details.values.get("as_of") if self._details else initial_day(stored, bangkok_date(read.now))
        return "history" if day and imports.is_kept_as_history(read.session, stored, day) else "current"

    def accepts_details(self, read: Reading, stored: StoredImport) -> bool:
        """Validate the preview's fields, which `apply` or the next `preview` then uses."""
        self._details = DetailsForm(read, stored, sent_day() or bangkok_date(read.now))
        return self._details.validate() and self._details.was_shown(self._effect(read, stored))

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        writable_year(uow, self.year_id)

    @override
    def prepare(self, read: Reading, stored: StoredImport, /) -> None:
        form = self._details
        assert form is not None
        self._prepared = imports.prepare_statement(read.session, stored, form.as_of, form.reference), form.letter

    @override
    def target_version(self, read: Reading, _stored: StoredImport, /) -> object:
        return ledger_revision(read.session, self.year_id)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        statement, letter = self._prepared
        imports.apply_statement(uow, stored, statement, letter=letter)

    @override
    def result(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        current = imports.latest_totals(read.session, self.year_id, imports.stage_of(stored))
        other_current_label = statement_label(current) if current and current.file_sha256 != stored.sha256 else ""
        return ImportPage(
            "budget/statements/result.html",
            {"outcome": outcome_of(stored), "other_current_label": other_current_label, **_findings_context(stored)},
        )

    @override
    def rejected(self, _read: Reading, stored: StoredImport, /) -> bytes:
        findings = (finding for finding in imports.load_budget_file(stored).findings if finding.code in _REJECTED_CODES)
        return reasons_workbook(
            (finding.at, finding.text, describe_import_finding(finding)) for finding in findings if finding.at
        )


def _findings_context(stored: StoredImport) -> dict[str, Any]:
    findings = sorted(imports.load_budget_file(stored).findings, key=lambda finding: finding.code is Code.COLUMN_UNUSED)
    return {
        "stage": imports.stage_of(stored),
        "words": labels,
        "notices": notices(findings),
        "warnings": province_warnings(findings),
        "has_rejected": any(finding.code in _REJECTED_CODES for finding in findings),
    }
