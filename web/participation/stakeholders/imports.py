"""The import of a province's or cluster's stakeholder list."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Self

from flask import Blueprint, abort, url_for
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, ByKey, Parameter
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.imports.causes import notices
from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding, describe_row_location
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.importer import ImportPage, TableImporter
from saanphaen.web.participation.stakeholders import labels
from saanphaen.web.participation.stakeholders.layout import writable_frame
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.store import outcome_of
from saanphaen.workflows.participation.stakeholders import imports
from saanphaen.workflows.participation.stakeholders.import_review import REJECTED, STATUSES, StakeholderImportReview
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess


class ListChoices(Action):
    """The user's choices on the preview."""

    fingerprint = Parameter(str, default="")
    sector = Parameter(str, default="")
    same_as = ByKey("same-")  # the existing office for each row with a similar name


class StakeholderImporter(TableImporter):
    """The importer of stakeholder lists, for users who may edit a unit's register."""

    kind = ImportKind.STAKEHOLDERS
    title = _l("Import a stakeholder list")
    outdated_message = _l("Nothing was imported. Check the rows below and try again.")
    max_rows = imports.MAX_ROWS

    def __init__(self, unit: str) -> None:
        if not current_access(ParticipationAccess).may_write(unit):
            abort(404)
        self.scope = self.province = unit

    @classmethod
    @override
    def for_scope(cls, _read: Reading, scope: str, /) -> Self:
        return cls(scope)

    @override
    def url(self, import_id: int | None = None, /) -> str:
        return (
            url_for("imports.show", import_id=import_id)
            if import_id
            else url_for("stakeholders.upload", unit=self.scope)
        )

    @override
    def form(self, _read: Reading, /) -> ImportPage:
        return ImportPage("stakeholders/upload.html")

    @override
    def reader(self, _name: str, _options: Mapping[str, Any], /) -> imports.ListReader:
        return imports.ListReader(self.scope)

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        review, findings = self._review(read, stored)
        rows = sorted(review.rows, key=lambda row: STATUSES.index(row.status))
        context = {
            "review": review,
            "choices": ListChoices(),
            "rows": rows,
            "area_name": area_name,
            "page": offset_page("page", len(rows)),
            "describe_row_location": describe_row_location,
        }
        return ImportPage("stakeholders/preview.html", context | {"notices": notices(findings)})

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        imports.lock_registers(uow, self.scope)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        choices = ListChoices()
        offices = choices.same_as
        same_as = {index: code for index in range(self.max_rows) if (code := offices.get(str(index)))}
        imports.apply_list(
            uow,
            stored,
            shown=choices.fingerprint,
            default_sector=choices.sector,
            same_as=same_as,
        )

    @override
    def result(self, _read: Reading, stored: StoredImport, /) -> ImportPage:
        remainder = imports.stored_stakeholder_file(stored)
        has_rejected = bool(remainder.lines) or any(map(_is_loss, remainder.findings))
        return ImportPage("stakeholders/result.html", {"outcome": outcome_of(stored), "has_rejected": has_rejected})

    @override
    def rejected(self, read: Reading, stored: StoredImport, /) -> bytes:
        review, findings = self._review(read, stored)
        rows = [(row.at, row.name, str(labels.STATUSES[row.status])) for row in review.rows if row.status in REJECTED]
        rows += [
            (finding.at, finding.text, describe_import_finding(finding))
            for finding in findings
            if finding.at and _is_loss(finding)
        ]
        return pages.reasons_workbook(rows)

    def _review(self, read: Reading, stored: StoredImport) -> tuple[StakeholderImportReview, list[ReaderFinding]]:
        """Return the review, and all findings with their fields' labels."""
        file = imports.stored_stakeholder_file(stored)
        review = StakeholderImportReview(self.scope, imports.registers_of(read, self.scope), file.lines)
        findings = dict.fromkeys([*file.findings, *review.findings])
        return review, [
            replace(finding, field=str(labels.FIELDS[finding.field])) if finding.field in labels.FIELDS else finding
            for finding in findings
        ]


def _is_loss(finding: ReaderFinding) -> bool:
    """Return whether a finding means that a value or a row of the file was not imported."""
    return finding.code in (Code.UNREADABLE, Code.ROW_UNUSED)


def add_routes(blueprint: Blueprint) -> None:
    """Add the import to the register's blueprint."""
    blueprint.get("/<unit>/stakeholders/import")(upload)
    blueprint.post("/<unit>/stakeholders/import")(read_file)
    blueprint.post("/<unit>/stakeholders/import/<int:import_id>")(apply)


@signed_in
@describe_route(_l("Import a stakeholder list"), expect.UNIT_PLANNERS_AND_SECRETARY)
def upload(unit: str) -> str:
    """Show the form for uploading a list."""
    return pages.upload_page(StakeholderImporter(writable_frame(unit).unit))


@signed_in
@takes_files
@describe_route(_l("Preview file"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def read_file(unit: str) -> Response | tuple[str, int]:
    """Read an uploaded list."""
    return flow.upload(StakeholderImporter(writable_frame(unit).unit))


@signed_in
@describe_route(_l("Import a stakeholder list"), expect.UNIT_PLANNERS_AND_SECRETARY)
def apply(unit: str, import_id: int) -> Response:
    """Import a previewed list."""
    return flow.apply(StakeholderImporter(writable_frame(unit).unit), import_id)
