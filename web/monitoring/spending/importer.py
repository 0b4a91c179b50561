"""The import of the Comptroller General's weekly report."""

from __future__ import annotations

from typing import Self

from flask import abort, url_for
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from engine import UnitOfWork
from web.core.composition import Reading, current_access
from web.imports.importer import Importer, Page
from web.monitoring.spending import page
from web.text.spending import spending_message
from workflows.budget.permissions import BudgetAccess
from workflows.budget.years import find_year
from workflows.imports.models import ImportKind, StoredImport
from workflows.imports.store import Parsed, outcome_of
from workflows.monitoring.national import imports
from workflows.monitoring.national.commands import lock_scope, may_record
from workflows.monitoring.national.figures import latest_report


class SpendingImporter(Importer):
    """Imports a report for the unit in which the user works."""

    kind = ImportKind.SPENDING
    title = _l("Import the Comptroller General's report")
    endings = (".xlsx", ".xlsm", ".xls", ".ods", ".csv", ".tsv", ".txt")

    def __init__(self, scope: str = "") -> None:
        access = current_access(BudgetAccess)
        allowed = (one for one in ([scope] if scope else sorted(access.homes)) if may_record(access, one))
        self.scope = next(allowed, "") or abort(404)

    @classmethod
    @override
    def for_scope(cls, _read: Reading, scope: str, /) -> Self:
        return cls(scope)

    @override
    def url(self, import_id: int | None = None, /) -> str:
        return url_for("imports.show", import_id=import_id) if import_id else url_for("spending.upload")

    @override
    def form(self, _read: Reading, /) -> Page:
        return Page("monitoring/spending/upload.html")

    @override
    def read(self, read: Reading, _name: str, file: bytes, /) -> Parsed:
        return imports.read_report(file, self.scope, read.now)

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> Page:
        file, fiscal_year, report = imports.previewed(stored)
        context = {
            "report": report, "number": fiscal_year, "spending": page,
            "latest": latest_report(read.session, self.scope, fiscal_year),
            "notices": [spending_message(code, text) for code, text in file.notices.items()],
        }  # fmt: skip
        return Page("monitoring/spending/preview.html", context)

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        lock_scope(uow, self.scope)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        imports.apply_report(uow, stored)

    @override
    def result(self, read: Reading, stored: StoredImport, /) -> Page:
        outcome = outcome_of(stored)
        year = find_year(read.session, self.scope, outcome["fiscal_year"])
        return Page("monitoring/spending/result.html", {"outcome": outcome, "year": year})
