"""The import of projects and indicators into a plan, and the export that can be imported again.

The list is either uploaded or one that an office has attached to its data. The preview keeps its ticks and answers
across its pages and across corrections.

The preview asks whether a new row is a project that the list lacks (a pair), and whether a guessed match for a
name is right. `share` is the part of the plan that an assigned office may edit, and `sent_id` in a URL is the stored
import's ID.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from typing import IO, Any, ClassVar, Final, NamedTuple

from flask import abort, g, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.core.composition import Reading, current_or_new_reading, reading
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, Button, ByKey, Code, Many, Parameter, QueryOrAction
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.stored_files import open_stored
from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
from saanphaen.web.core.text.plan_content import STATES, describe_missing_kinds
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.account_answers import answer_account
from saanphaen.web.imports.importer import ImportPage, Outlook, TableImporter
from saanphaen.web.plans.attachments.files import log_file_access
from saanphaen.web.plans.checks.display import kinds_among, unresolved_findings
from saanphaen.web.plans.documents.printed_downloads import download_print
from saanphaen.web.plans.plan_page.shown_version import shows_edition
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.importing.exports import as_sheets
from saanphaen.web.plans.projects.importing.plan_importer import PlanImporter
from saanphaen.web.plans.projects.importing.preview import EDITED, ROW_FILTERS, ListReview, totals_after_import
from saanphaen.web.plans.projects.importing.store import (
    ListReader,
    PreparedList,
    apply_list,
    dump_list,
    load_list,
    prepare_list,
    rejected_lines,
)
from saanphaen.web.plans.projects.working_copy import load_project_workspace, require_writable_plan_share
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.web.plans.writing.offices import office_names
from saanphaen.workflows.core.files.kinds import XLSX
from saanphaen.workflows.core.spreadsheets import as_workbook
from saanphaen.workflows.imports.drafts import draft_of, record_keys, update_draft, with_draft
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.pairing import DIFFERENT, with_pair
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.store import ParsedFile, outcome_of
from saanphaen.workflows.plans.access.read_log import FileAccessMethod
from saanphaen.workflows.plans.content.imports.applying import preview_list_import
from saanphaen.workflows.plans.content.imports.lines import (
    MANUAL_EDIT_DOUBTS,
    Doubt,
    ImportOutcomeState,
    ListKind,
    ParsedList,
)
from saanphaen.workflows.plans.content.imports.workbook import (
    WorkbookSheet,
    build_export_sheets,
    build_rejected_row_sheets,
)
from saanphaen.workflows.plans.content.objects.unmatched_names import count_without_issue, list_unmatched_names
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.data_requests.agency_files import readable_file
from saanphaen.workflows.plans.errors import PlanClosed, PlanNotFound
from saanphaen.workflows.plans.models import ReturnFile

_MAX_ID_DIGITS: Final = 18


class ListSelection(QueryOrAction):
    """The attached file to import, its kind, and the rows that the preview shows."""

    attached = Code()
    kind = Code()
    show = Parameter(str)
    is_paged = Button(name="page")


class PreviewAnswers(Action):
    """The button, ticks and answers of a list's preview.

    The button "answer" saves the answers, "others" also answers that the remaining new rows are different projects,
    and "sure" imports only the rows without warnings.
    """

    act = Code()
    seen = Code()
    skipped = Many(str, name="skip")
    overriding = Many(str, name="override")
    confirmed = Many(str, name="confirm")
    pairs = ByKey("same-")
    figures = ByKey("figures-")
    paired_row = Code(name="pair-new")
    paired_project = Code(name="pair-gone")


class _FormEntries(NamedTuple):
    """What a preview's form adds to its import: the list with the answers, and the keys of the ticked boxes by name."""

    content: str
    ticks: Mapping[str, list[str]]


class ListImporter(PlanImporter, TableImporter):
    """Imports projects or indicators."""

    kind = ImportKind.CONTENT
    title = _l("Import a list")
    outdated_message = _l("The plan has changed in the meantime. Review the list again, then import it.")
    has_account = True
    table_kinds: ClassVar[Mapping[str, LazyString]] = {
        ListKind.PROJECTS: _l("Read this file as projects"),
        ListKind.INDICATORS: _l("Read this file as indicators"),
    }
    _prepared: PreparedList | _FormEntries

    @override
    def templates(self) -> list[list[str]]:
        from saanphaen.workflows.plans.documents.rendering.layout import project_headings

        return project_headings(len(self.frame.years))

    @override
    def url(self, import_id: int | None = None, /) -> str:
        return url_for("projects.list_show" if import_id else "projects.list_form", sent_id=import_id, **self.place)

    @override
    def form(self, read: Reading, /) -> ImportPage:
        return ImportPage(
            "projects/list_form.html",
            self.context | {"attached": attached_list(read, **self.place), "chosen_kind": ListSelection().kind},
        )

    @override
    def reader(self, _name: str, options: Mapping[str, Any], /) -> ListReader:
        return ListReader(self.frame, options.get("kind"))

    @override
    def refusal(self, error: FileUnreadable, name: str, /) -> list[str]:
        messages = super().refusal(error, name)
        if error.facts.get("kind") == "document":
            messages.insert(
                -1, _("If it is the text of a chapter, open that chapter and choose “Import text from Word”.")
            )
        return messages

    @override
    def carry_over(self, _read: Reading, parsed: ParsedFile, previous: StoredImport | None, /) -> ParsedFile:
        if not (parsed.rows or parsed.source):
            raise flow.ReadingRefused(_("The file has no row of this kind."))
        return parsed if previous is None else with_answers(parsed, previous)

    @override
    def prepare_draft(self, read: Reading, stored: StoredImport, /) -> None:
        listed = load_list(stored.content)
        review = self._review(read, listed)
        self._prepared = _form_entries(_with_form_answers(listed, review), review)

    @override
    def save_draft(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        assert isinstance(self._prepared, _FormEntries)
        stored.content = self._prepared.content
        stored.changed_at = uow.now
        update_draft(stored, **self._prepared.ticks)

    @override
    def outlook(self, read: Reading, stored: StoredImport, /) -> Outlook:
        review = self._review(read, load_list(stored.content))
        on_total = [(warning, place) for warning, places in review.warnings_affecting_total() for place in places]
        return Outlook(on_total, review.effects(), review.fingerprint())

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        review = self._review(read, load_list(stored.content))
        proposal = review.proposal
        share = self.share
        row_filter = next((state for state in ROW_FILTERS if state == ListSelection().show), "")
        lines = review.lines(row_filter)
        page = offset_page("page", len(lines))
        context = {
            "review": review,
            "show": row_filter,
            "opens_rows": ListSelection().show is not None or ListSelection().is_paged,
            "pagination": page,
            "lines": page.slice(lines),
            "states": STATES,
            # where the office's new projects go
            "home": share.project_home if share and not share.is_proposing else None,
            "home_takes_indicators": bool(share and share.default_parent),
            "describe_row_location": describe_row_location,
            "ticks": saved_ticks(stored, review),
            "on_page": set(map(review.number, page.slice(lines))),
            "not_in_plan": describe_missing_kinds(proposal.missing_kinds) if proposal.missing_kinds else "",
            "headline": review.headline(),
            **totals_after_import(
                proposal.after,
                review.referenced_uids(include_possible_matches=True),
                len(review.lines(ImportOutcomeState.NEW)),
            ),
        }
        return ImportPage("projects/list_review.html", self.context | context)

    @override
    def prepare(self, read: Reading, stored: StoredImport, /) -> None:
        """Work out the import, or only the form's answers if the user must see the preview again."""
        saved = load_list(stored.content)
        action = PreviewAnswers().act
        previewed = self._review(read, saved)
        if previewed.fingerprint() != self.sent_fingerprint(PreviewAnswers().seen):
            raise PreviewOutdated(target=True)
        answered = _with_form_answers(saved, previewed)
        only_saves = action in ("answer", "others")
        review = None if only_saves else self._review_if_ready(read, saved, answered, previewed)
        if review is None:
            self._prepared = _form_entries(answered, previewed)
            return
        overriding = _rows_to_overwrite(review)
        if overriding:
            review = self._review(read, answered, overriding)
        self._prepared = prepare_list(
            read,
            self.plan_key,
            answered,
            actor=current_user.actor,
            review=review,
            skipped=review.ticked(PreviewAnswers().skipped),
            overriding=overriding,
            skip_doubtful=action == "sure",
        )

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        if isinstance(self._prepared, PreparedList):
            apply_list(uow, stored, self.plan_key, self._prepared)
        else:
            self.save_draft(uow, stored)

    @override
    def result(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        outcome = outcome_of(stored)
        space, office = load_project_workspace(read, **self.place)
        share = self.share
        content = share.visible_content(space.whole) if share and not office else space.content
        checks_plan = not (share or space.document.is_intake)
        unmatched_names = list_unmatched_names(content) if checks_plan else []
        context = {
            "outcome": outcome,
            "states": STATES,
            "describe_row_location": describe_row_location,
            "without_issue": count_without_issue(unmatched_names),
            "names": sum(typed_name.field != Kind.INDICATOR for typed_name in unmatched_names),
            "finding_kind_count": len(kinds_among(unresolved_findings(content))) if checks_plan else 0,
            **totals_after_import(content, outcome.get("meant"), outcome["done"].get(ImportOutcomeState.NEW, 0)),
        }
        return ImportPage("projects/list_taken.html", self.context | context)

    @override
    def rejected(self, read: Reading, stored: StoredImport, /) -> bytes:
        """Return a workbook of the rejected rows. For a preview, it includes the rows with warnings."""
        listed = load_list(stored.content)
        outcome = outcome_of(stored)
        if stored.is_preview:
            review = self._review(read, listed)
            rejected_rows = rejected_lines(listed, review, also=ImportOutcomeState.DOUBTFUL)
            notices = review.row_notices()
        else:
            rejected_rows = list(zip(listed.lines, outcome["reasons"], strict=True))
            notices = outcome["row_notices"]
        tables = build_rejected_row_sheets(rejected_rows, heading=_("What to check"))
        if notices or not tables:
            tables.append(WorkbookSheet(_("About the file"), [_("What to check")], [[notice] for notice in notices]))
        return as_workbook(as_sheets(tables))

    def _review(self, read: Reading, listed: ParsedList, overriding: Collection[RowLocation] = ()) -> ListReview:
        actor = current_user.actor
        return ListReview(preview_list_import(read, self.plan_key, listed, actor=actor, overriding=overriding))

    def _review_if_ready(
        self, read: Reading, saved: ParsedList, answered: ParsedList, previewed: ListReview
    ) -> ListReview | None:
        """Return the review to import, or None if a question is open or the user has not seen an answer's effect."""
        has_new_pair_answers = answered.lines != list(saved.lines)
        has_new_figure_answer = answered.answers != saved.answers
        if has_new_pair_answers or has_new_figure_answer or previewed.proposal.has_open_question:
            return None
        if answered.confirmed == saved.confirmed:
            return previewed
        review = self._review(read, answered)
        return review if review.new_row_locations() == previewed.new_row_locations() else None


@blueprint.get("/import")
@signed_in
@describe_route(_l("Import a list"), expect.DRAFT_EDITORS)
def list_form(cycle: str, unit: str) -> str:
    """Show the form for uploading a list."""
    return pages.upload_page(ListImporter.at(cycle, unit))


@blueprint.post("/import")
@signed_in
@takes_files
@describe_route(_l("Preview the list"), expect.DRAFT_EDITORS.checked)
def list_submit(cycle: str, unit: str) -> tuple[str, int] | Response:
    """Read an uploaded list, or one that an office has attached to its task."""
    with reading() as read:
        importer = ListImporter(read, cycle, unit)
        attached = attached_list(read, cycle, unit)
    if attached is None or flow.uploaded_file():
        return flow.upload(importer)
    with open_attached(attached) as stream:
        return flow.upload(importer, (attached.name, stream))


@blueprint.get("/import/<int:sent_id>")
@signed_in
@describe_route(_l("Preview a list import"), expect.DRAFT_EDITORS.not_found)
def list_show(cycle: str, unit: str, sent_id: int) -> str:
    """Show the preview or the result of a list import."""
    return pages.import_page(ListImporter.at(cycle, unit), sent_id)


@blueprint.post("/import/<int:sent_id>")
@signed_in
@describe_route(_l("Import into the plan"), expect.DRAFT_EDITORS.not_found)
def list_take(cycle: str, unit: str, sent_id: int) -> Response:
    """Import a list as it was shown, or only its rows without warnings."""
    importer = ListImporter.at(cycle, unit)
    answer_account(importer, sent_id)
    return flow.apply(importer, sent_id)


@blueprint.get("/import/<int:sent_id>/returned")
@signed_in
@describe_route(_l("Rows to fix, with reasons (Excel)"), expect.DRAFT_EDITORS.not_found)
def list_returned(cycle: str, unit: str, sent_id: int) -> Response:
    """Download a workbook of the rows to fix."""
    return pages.rejected_rows(ListImporter.at(cycle, unit), sent_id)


@blueprint.get("/export")
@signed_in
@describe_route(_l("Projects and indicators as Excel"), expect.PLAN_STAFF)
@shows_edition
def list_export(cycle: str, unit: str) -> Response:
    """Download the projects and indicators as a workbook that can be imported again."""
    with reading() as read:
        space, office = load_project_workspace(read, cycle, unit)
        readable_uids = {uid for uid in space.content.items if office.reads.has(space.content, uid)} if office else None
        offices = [office.reads.office.name] if office else office_names(read, space.document.unit)
        sheets = as_sheets(build_export_sheets(space.content, only=readable_uids, offices=offices))
        draft_mark = f" (ร่างฉบับที่ {space.version.number})" if space.version.is_unsent_draft else ""
        name = f"{space.document.title}{draft_mark}.xlsx"
    return download_print(as_workbook(sheets), name, XLSX)


def _form_entries(answered: ParsedList, review: ListReview) -> _FormEntries:
    overriding = _rows_to_overwrite(review) if review.fingerprint() == PreviewAnswers().seen else set()
    ticked = {"skip": review.ticked(PreviewAnswers().skipped), "override": overriding}
    boxes = _checkbox_keys(review)
    ticks = {name: [key for place, key in boxes[name].items() if place in ticked[name]] for name in ticked}
    return _FormEntries(dump_list(answered), ticks)


def _rows_to_overwrite(review: ListReview) -> set[RowLocation]:
    """Return the rows that the user allowed to overwrite the plan. "all" does not cover conflicts."""
    ticks = set(PreviewAnswers().overriding)
    return review.ticked(ticks, EDITED) | review.ticked(ticks - {"all"}, ImportOutcomeState.CONFLICT)


def _with_form_answers(listed: ParsedList, review: ListReview) -> ParsedList:
    """Return the list with the form's answers on pairs, similar names and figures."""
    answers = dict(listed.answers)
    for question in review.proposal.figure_questions:
        if (answer := PreviewAnswers().figures.get(question.choice.key, "")) in question.choice.options:
            answers[question.choice.key] = answer
    return replace(_with_pair_answers(listed, review), confirmed=_confirmed_guesses(review), answers=answers)


def _with_pair_answers(listed: ParsedList, review: ListReview) -> ParsedList:
    """Return the list with the form's answers on which new rows are projects that the plan has."""
    form = PreviewAnswers()
    pairable = [str(number) for number, _label in review.pairable_rows()]
    answers = dict.fromkeys(pairable if form.act == "others" else (), DIFFERENT)
    answers |= {str(number): line.same_as for number, line in enumerate(listed.lines) if line.same_as is not None}
    sent = form.pairs
    for number, line in review.questions():
        if line.pair and (answer := sent.get(str(number))) in (DIFFERENT, line.pair.gone):
            answers[str(number)] = answer
    if form.paired_row in pairable and form.paired_project in review.proposal.gone:
        answers = with_pair(answers, form.paired_row, form.paired_project)
    lines = [replace(line, same_as=answers.get(str(number))) for number, line in enumerate(listed.lines)]
    return replace(listed, lines=lines)


def _confirmed_guesses(review: ListReview) -> frozenset[str]:
    """Return the keys of the proposed name matches that the form confirms."""
    ticks = PreviewAnswers().confirmed
    return frozenset(key for key, *_words in review.guesses() if key in ticks or "all" in ticks)


@blueprint.app_template_test()
def spreadsheet_file(file: ReturnFile) -> bool:
    """Return whether a file's name has a spreadsheet extension."""
    return file.name.lower().endswith((".xlsx", ".xlsm", ".xls", ".ods", ".csv"))


@blueprint.app_template_global()
def list_import_url(key: str, file: ReturnFile) -> str:
    """Return the URL for importing an attached list into a plan, or "" if the user may not."""
    may_import: dict[str, bool] = g.setdefault("takes_lists", {})
    if key not in may_import:
        with current_or_new_reading() as read:
            try:
                may_import[key] = bool(require_writable_plan_share(read, **plan_url_arguments(key)))
            except (NotAuthorized, PlanClosed, PlanNotFound):
                may_import[key] = False
    return url_for("projects.list_form", **plan_url_arguments(key), attached=file.id) if may_import[key] else ""


def attached_list(read: Reading, cycle: str, unit: str) -> ReturnFile | None:
    """Return the attached file that the request names. Raises `PlanNotFound` if the user may not read it."""
    file_id = ListSelection().attached
    if not file_id.isdecimal() or len(file_id) > _MAX_ID_DIGITS:
        return None
    file = readable_file(
        read.session, require_writable_plan_share(read, cycle, unit)[0], int(file_id), current_user.actor
    )
    read.session.expunge(file)
    return file


@contextmanager
def open_attached(file: ReturnFile) -> Iterator[IO[bytes]]:
    """Open a file, and log who reads it."""
    stream, _size = open_stored(file) or abort(409)
    with stream:
        log_file_access(file, FileAccessMethod.SHOWN, is_continuation=False)
        yield stream


def saved_ticks(stored: StoredImport, review: ListReview) -> Mapping[str, list[str]]:
    """Return the form values of the ticked boxes, by field name."""
    ticks = {}
    for name, boxes in _checkbox_keys(review).items():
        saved = set(draft_of(stored).get(name, ()))
        ticks[name] = [review.number(line) for line in review.lines() if boxes.get(line.at) in saved]
    return ticks


def with_answers(parsed: ParsedFile, previous: StoredImport) -> ParsedFile:
    """Apply the confirmed names and the answers about pairs to a new reading of the same file."""
    draft: dict[str, Any] = {"confirmed": [], "same": {}, "answers": {}} | draft_of(previous)
    if previous.content:
        before = load_list(previous.content)
        lines = zip(record_keys(line.at for line in before.lines), before.lines, strict=True)
        draft["same"] |= {key: line.same_as for key, line in lines if line.same_as is not None}
        draft["confirmed"] = sorted(before.confirmed)
        draft["answers"] = before.answers
    if parsed.content and (draft["same"] or draft["confirmed"] or draft["answers"]):
        listed = load_list(parsed.content)
        lines = zip(record_keys(line.at for line in listed.lines), listed.lines, strict=True)
        answered = [replace(line, same_as=draft["same"].get(key)) for key, line in lines]
        parsed = replace(
            parsed,
            content=dump_list(replace(listed, lines=answered, confirmed=draft["confirmed"], answers=draft["answers"])),
        )
    return with_draft(parsed, draft)


def _checkbox_keys(review: ListReview) -> Mapping[str, Mapping[RowLocation, str]]:
    """Return a key for each checkbox. Consent to overwrite covers only the edits that the user saw."""
    skip = {}
    override = {}
    lines = review.lines()
    for key, line in zip(record_keys(line.at for line in lines), lines, strict=True):
        if line.state in (ImportOutcomeState.CHANGED, ImportOutcomeState.REMOVED):
            skip[line.at] = key
        if line.state is ImportOutcomeState.CONFLICT or review.is_edited(line):
            edits = [
                (cell.field, cell.old) for cell in line.cells if cell.doubt in (*MANUAL_EDIT_DOUBTS, Doubt.CONFLICT)
            ]
            override[line.at] = hashlib.sha256(ascii((key, line.uid, edits)).encode()).hexdigest()[:16]
    return {"skip": skip, "override": override}
