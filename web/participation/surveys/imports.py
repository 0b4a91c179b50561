"""The import of replies from an online form or from typed paper forms."""

from __future__ import annotations

import re
from typing import Self

from flask import abort, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, Button, ByKey, Parameter, QueryOrAction, RecordId
from saanphaen.web.core.pagination import PAGE_SIZE
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.importer import SHEET_ENDINGS, Importer, ImportPage
from saanphaen.web.participation.stakeholders.layout import writable_frame
from saanphaen.web.participation.surveys import labels
from saanphaen.web.participation.surveys.blueprint import UNIT_SURVEYS_PATH, blueprint
from saanphaen.workflows.core.thai import shortened, tidy
from saanphaen.workflows.imports.drafts import draft_of
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.store import ParsedFile, outcome_of
from saanphaen.workflows.participation.surveys.imports.applying import (
    ReplyImportPreview,
    apply_replies,
    read_file,
    save_choices,
)
from saanphaen.workflows.participation.surveys.imports.mapping import DISTRICT, SECTOR, UNDECIDED, ColumnUse
from saanphaen.workflows.participation.surveys.queries import surveys_of


class TargetSurvey(QueryOrAction):
    """The survey that gets the replies, unless it is a new one."""

    survey = RecordId()


class ColumnChoices(Action):
    """The entries of the preview, which has a use and further options for each column of the file."""

    title = Parameter(str)
    invited = Button()
    repeats = Parameter(str)  # "skip" or "add"
    targets = ByKey("use-")
    options = ByKey("options-")
    survey_revision = Parameter(int)
    only_checks = Button(name="check")


class ReplyImporter(Importer):
    """Imports replies into one of a unit's surveys, or into a new one."""

    kind = ImportKind.SURVEY
    title = _l("Import survey replies")
    file_extensions = (*SHEET_ENDINGS, ".zip")
    max_rows = 20_000

    def __init__(self, unit: str) -> None:
        self.scope = writable_frame(unit).unit

    @classmethod
    @override
    def for_scope(cls, _read: Reading, scope: str, /) -> Self:
        return cls(scope)

    @override
    def url(self, import_id: int | None = None, /) -> str:
        return url_for("imports.show", import_id=import_id) if import_id else url_for("surveys.upload", unit=self.scope)

    @override
    def form(self, read: Reading, /) -> ImportPage:
        surveys = read.session.scalars(surveys_of(self.scope).limit(PAGE_SIZE)).all()
        return ImportPage("surveys/upload.html", {"surveys": surveys, "chosen": TargetSurvey().survey})

    @override
    def read(self, read: Reading, _name: str, file: bytes, /) -> ParsedFile:
        survey_id = TargetSurvey().survey
        survey = None
        if survey_id:
            survey = read.session.scalar(surveys_of(self.scope).filter_by(id=survey_id)) or abort(404)
        return read_file(read.session, file, self.scope, survey)

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        # Suggest the file's name as the title, without its extension and the suffix that Google Forms adds.
        title = re.sub(r" ?\((?:การตอบกลับ|Responses)\).*|(?:\.csv)?\.\w+$", "", stored.name)
        draft = {"title": title} | draft_of(stored)
        preview = ReplyImportPreview(read.session, stored)
        targets = {"": _("Skip this column"), DISTRICT: _("District"), SECTOR: _("Sector")}
        if any(use.target == UNDECIDED for use in preview.uses):
            targets = {UNDECIDED: _("Choose an existing or a new question")} | targets
        targets |= {kind.value: f"{_('Add a question')}: {name}" for kind, name in labels.KINDS.items()}
        for number, question in enumerate(preview.survey.questions if preview.survey else (), 1):
            targets[str(question.key)] = f"{_('Question number')} {number}: {shortened(question.text, 80)}"
        return ImportPage(
            "surveys/preview.html", {"preview": preview, "draft": draft, "targets": targets, "choices": ColumnChoices()}
        )

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        choices = ColumnChoices()
        uses = [
            ColumnUse(choices.targets[str(index)], _lines(choices.options.get(str(index), "")))
            if str(index) in choices.targets
            else ColumnUse(**saved)
            for index, saved in enumerate(draft_of(stored)["uses"])
        ]
        save_choices(uow.session, stored, uses, title=choices.title or "", invited=choices.invited)
        if not choices.only_checks:
            with_known = choices.repeats == "add" if choices.repeats else None
            apply_replies(uow, stored, revision=choices.survey_revision, with_known=with_known)

    @override
    def result(self, _read: Reading, stored: StoredImport, /) -> ImportPage:
        return ImportPage("surveys/imported.html", {"outcome": outcome_of(stored)})


@blueprint.get(f"{UNIT_SURVEYS_PATH}/import")
@signed_in
@describe_route(_l("Import survey replies"), expect.UNIT_PLANNERS_AND_SECRETARY)
def upload(unit: str) -> str:
    """Show the form for uploading a file of replies."""
    return pages.upload_page(ReplyImporter(unit))


@blueprint.post(f"{UNIT_SURVEYS_PATH}/import")
@signed_in
@takes_files
@describe_route(_l("Import survey replies"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def read_upload(unit: str) -> Response | tuple[str, int]:
    """Read an uploaded file."""
    return flow.upload(ReplyImporter(unit))


@blueprint.post(f"{UNIT_SURVEYS_PATH}/import/<int:import_id>")
@signed_in
@describe_route(_l("Import survey replies"), expect.UNIT_PLANNERS_AND_SECRETARY)
def apply(unit: str, import_id: int) -> Response:
    """Import the new replies, or only update the preview."""
    return flow.apply(ReplyImporter(unit), import_id)


def _lines(text: str) -> tuple[str, ...]:
    return tuple(filter(None, map(tidy, text.splitlines())))
