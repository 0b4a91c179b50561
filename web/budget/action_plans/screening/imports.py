"""The import of screening results, which say how much of each request the national review supports."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self

from flask import abort, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.action_plans.overview.page import visible_action_plan
from saanphaen.web.budget.action_plans.screening import labels
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Action, Parameter
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.text.imports.causes import file_notices, province_warnings
from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
from saanphaen.web.imports import pages
from saanphaen.web.imports.importer import ImportPage, TableImporter
from saanphaen.workflows.budget.action_plans.screening.commands import lock_for_screening, recording_position
from saanphaen.workflows.budget.action_plans.screening.imports import ScreeningReader, apply_results, load_results
from saanphaen.workflows.budget.action_plans.screening.reader import results_by_activity
from saanphaen.workflows.budget.action_plans.screening.results import edition_results, screening_revision
from saanphaen.workflows.budget.action_plans.screening.submission import get_submission
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.store import outcome_of
from saanphaen.workflows.plans.models import Document


class ApplyAction(Action):
    """The revision of the results that the preview showed."""

    seen = Parameter(int)


def may_record(read: Reading, document: Document) -> bool:
    """Return whether the user may enter a plan's screening results."""
    return recording_position(read, document) in current_user.actor.groups


def plan_to_screen(read: Reading, document_id: int) -> Document:
    """Return an action plan whose results the user may enter, or abort with 403 or 404."""
    document = visible_action_plan(read, document_id)
    return document if may_record(read, document) else abort(403)


class ScreeningImporter(TableImporter):
    """Imports the results for the submitted edition of an action plan."""

    kind = ImportKind.SCREENING
    title = _l("Import screening results")
    outdated_message = _l("The screening results have changed since this preview. Check it and import again.")
    max_rows = 20_000

    def __init__(self, read: Reading, document_id: int) -> None:
        self.document_id = document_id
        self.scope = str(document_id)
        self._reader = ScreeningReader(get_submission(read.session, plan_to_screen(read, document_id)))

    @classmethod
    @override
    def for_scope(cls, read: Reading, scope: str, /) -> Self:
        return cls(read, int(scope))

    @override
    def url(self, import_id: int | None = None, /) -> str:
        endpoint = "screening.preview" if import_id else "screening.upload"
        return url_for(endpoint, document_id=self.document_id, import_id=import_id)

    @override
    def form(self, _read: Reading, /) -> ImportPage:
        return ImportPage("action_plans/screening/upload.html")

    @override
    def reader(self, _name: str, _options: Mapping[str, Any], /) -> ScreeningReader:
        return self._reader

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        imported = load_results(stored)
        submission = get_submission(read.session, visible_action_plan(read, self.document_id))
        revision = screening_revision(read.session, submission.edition)
        stored_results = edition_results(read.session, submission.edition, revision)
        results = results_by_activity(imported.lines)
        replaced = {uid for uid, result in results.items() if stored_results.get(uid, result) != result}
        lines = sorted(imported.lines, key=lambda line: (not line.problem, replaced.isdisjoint(line.results)))
        context = {
            "lines": lines,
            "part": offset_page("page", len(lines)),
            "previewed_revision": revision,
            "replaced": replaced,
            "new_count": len(results.keys() - stored_results.keys()),
            "rejected": sum(bool(line.problem) for line in lines),
            "missing": len(submission.activities.keys() - {*stored_results, *results}),
            "done": outcome_of(stored),
            "notices": file_notices(imported.findings),
            "warnings": province_warnings(imported.findings),
            "words": labels,
            "describe_row_location": describe_row_location,
        }
        return ImportPage("action_plans/screening/preview.html", context)

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        lock_for_screening(uow, self.document_id)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        apply_results(uow, stored, ApplyAction().seen)

    @override
    def result(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        return self.preview(read, stored)

    @override
    def rejected(self, _read: Reading, stored: StoredImport, /) -> bytes:
        lines = load_results(stored).lines
        return pages.reasons_workbook(
            (line.at, line.text, str(labels.PROBLEMS[line.problem])) for line in lines if line.problem
        )
