"""The pages that import people and offices from a staff list.

The shared flow in `web.imports` uploads, previews and applies a file, and calls `StaffImporter` for everything that is
specific to staff. The preview asks questions about unclear lines, and the answers are saved with the import.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Final, Self

from flask import abort, current_app, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition, current_or_new_reading, directory, reading
from saanphaen.web.core.forms.people_picker import manages_all_units
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, Button, Code, Many, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import may_open, requires_role, signed_in
from saanphaen.web.core.record_forms import Form, Text
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.imports.causes import file_notices
from saanphaen.web.core.text.imports.spreadsheets import describe_row_location
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.typed_text import validate_text_length
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.importer import ImportPage, TableImporter
from saanphaen.web.organization.accounts.invites.link_emails import has_local_links
from saanphaen.web.organization.staffing.confirmations import submit_and_confirm
from saanphaen.web.organization.staffing.permissions import rules_for_current_user, staffs_province
from saanphaen.web.organization.staffing.staff_import.command import ImportStaffList, Selection, StaffImportPreview
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
from saanphaen.workflows.imports.drafts import draft_of
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.store import ParsedFile, outcome_of
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.safeguards.account_status import units_manage_staff
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code

if TYPE_CHECKING:
    from saanphaen.web.organization.staffing.staff_import.store import StaffReader
    from saanphaen.workflows.imports.readers.kinds.staff import StaffList
    from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices, StaffImportProposal

MAX_NAMES_SHOWN: Final = 100
"""The maximum number of people who are named below the totals of an import."""


class ReviewQuery(Query):
    """The kind of lines that the preview lists."""

    show = Code()


class StaffImportAction(Action):
    """The province of an upload, and the buttons and hidden values of its preview."""

    province = Parameter(str)
    act = Code()
    seen = Code()
    show = Many(str)
    page = Many(str)
    spelling_page = Many(str)
    missing_page = Many(str)
    succession_page = Many(str)


class ImportReasonForm(Form):
    """The authority for the changes that a staff list makes."""

    reason = Text(
        _l("Reason"),
        limit=MAX_REASON_LENGTH,
        required=False,
        hint=_l("For example an order or a letter. It appears beside everything that is changed."),
    )
    has_reason = Button(name="reason")


class StaffImporter(TableImporter):
    """Imports staff, for those who may appoint people in the province, the cluster or the whole country."""

    kind = ImportKind.STAFF
    title = _l("Import people")
    outdated_message = _l("The register has changed in the meantime. Review the list again, then import it.")

    def __init__(self, read: Reading, province: str) -> None:
        if not staffs_province(read, province):
            abort(403)
        if province not in {NATION, *provinces(), *clusters()}:
            abort(404)
        self.scope = self.province = province

    @classmethod
    @override
    def for_scope(cls, read: Reading, scope: str, /) -> Self:
        return cls(read, scope)

    @override
    def url(self, import_id: int | None = None, /) -> str:
        endpoint = "staffing.list_show" if import_id else "staffing.list_form"
        return url_for(endpoint, province=self.province, list_id=import_id)

    @override
    def form(self, read: Reading, /) -> ImportPage:
        province_choices = _province_choices() if manages_all_units(read) else ()
        return self._page("staffing/list_form.html", provinces=province_choices)

    @override
    def reader(self, name: str, _options: Mapping[str, Any], /) -> StaffReader:
        from saanphaen.web.organization.staffing.staff_import.store import StaffReader

        return StaffReader(self.province, name)

    @override
    def carry_over(self, read: Reading, parsed: ParsedFile, previous: StoredImport | None, /) -> ParsedFile:
        """Apply earlier answers about people and offices to the rows that have the same text."""
        from saanphaen.web.organization.staffing.staff_import.store import (
            as_options,
            earlier_choice,
            load_staff,
            reason_of,
            with_answers,
        )

        if previous is not None and (previous.content or draft_of(previous) or reason_of(previous)):
            return with_answers(parsed, previous)
        if not parsed.content:
            return parsed
        staff_list = load_staff(parsed.content)
        choice = earlier_choice(read.session, self.province, staff_list.lines)
        if choice.left_out or (choice.answers and self._uses_answers(read, staff_list, choice)):
            flash(_("Answers from an earlier list have been applied to this one. Check them before you import."), "due")
        return replace(parsed, options=as_options(choice))

    @override
    def save_draft(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        from saanphaen.web.organization.staffing.staff_import.preview import choice_in_form
        from saanphaen.web.organization.staffing.staff_import.store import choice_of, reason_of, save_choice

        choice = choice_in_form(request.form, choice_of(stored))
        save_choice(stored, choice, now=uow.now, reason=request.form.get("reason", reason_of(stored)))

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        from saanphaen.web.organization.staffing.staff_import.labels import LINE_STATE_LABELS, describe_staffing
        from saanphaen.web.organization.staffing.staff_import.preview import build_review, describe_departure_remark
        from saanphaen.web.organization.staffing.staff_import.store import choice_of, load_staff, reason_of
        from saanphaen.workflows.organization.staff_import.people_matching import written_name
        from saanphaen.workflows.organization.staff_import.report import report_of

        staff_list = load_staff(stored.content)
        proposal = _compare(read, stored, staff_list)
        new_positions = [term.position for term in proposal.terms if term.new_appointment_start(read.now)]
        reason_form = ImportReasonForm({"reason": reason_of(stored)})
        if reason_form.has_reason:
            reason_form.validate()
        return self._page(
            "staffing/list_review.html",
            elsewhere=area_name(proposal.elsewhere) if proposal.elsewhere else "",
            shown=build_review(proposal, choice_of(stored), show=ReviewQuery().show),
            acts=" ".join(rules_for_current_user(read).actions(begins=new_positions)),
            reason_form=reason_form,
            states=LINE_STATE_LABELS,
            invites=units_manage_staff(read.session),
            staffing=describe_staffing(report_of(proposal)),
            notices=file_notices(staff_list.findings),
            remarks=[
                f"{describe_row_location(line.at)}, {written_name(line)}: {warning}"
                for line in proposal.lines
                if (warning := describe_departure_remark(line))
            ],
        )

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> ImportStaffList | None:
        from saanphaen.web.organization.staffing.staff_import.store import choice_of

        sent = StaffImportAction()
        before = choice_of(stored)
        self.save_draft(uow, stored)
        choice = choice_of(stored)
        # Only the import button sends "take". The other buttons just save the answers.
        if sent.act != "take":
            return None
        if choice.answers != before.answers:
            flash(_("Your answers are saved. Review their effect, then import the list."), "due")
            return None
        preview = StaffImportPreview(Selection.of(before), sent.seen, day_of(uow.now))
        return ImportStaffList(
            province=self.province,
            list_id=stored.id,
            selection=Selection.of(choice),
            reason="",
            preview=preview,
            file_name=stored.name,
            revision=stored.revision,
        )

    @override
    def submit(self, command: ChangeCommand[Any], /) -> None:
        from saanphaen.workflows.organization.staff_import.applying import ListChanged

        assert isinstance(command, ImportStaffList)
        try:
            submit_and_confirm(replace(command, reason=typed_reason(request.form)))  # The answers are saved by now.
        except ListChanged as error:
            raise PreviewOutdated(target=True) from error

    @override
    def result(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        from saanphaen.web.organization.staffing.staff_import.store import load_staff

        outcome = _outcome(stored)
        total = outcome.get("sum")  # Earlier releases did not count it.
        # "over" lists the people whose appointments have ended, and "again" the rows that repeat a person.
        person_ids = (
            {*total["over"][:MAX_NAMES_SHOWN], *(person_id for _row, person_id in total["again"][:MAX_NAMES_SHOWN])}
            if total
            else set()
        )
        return self._page(
            "staffing/list_taken.html",
            outcome=outcome,
            # After the import, only the rejected lines remain in its content.
            left=load_staff(stored.content).lines,
            total=total,
            names=directory().names_of(read.session, person_ids),
            most=MAX_NAMES_SHOWN,
            has_invited=units_manage_staff(read.session),
            has_local_links=has_local_links(composition().settings),
            may_invite=may_open(current_app, "inviting.show", current_user),
        )

    @override
    def rejected(self, read: Reading, stored: StoredImport, /) -> bytes:
        from saanphaen.web.organization.staffing.staff_import.labels import describe_rejected_line
        from saanphaen.web.organization.staffing.staff_import.store import load_staff
        from saanphaen.workflows.organization.staff_import.rejected_rows import as_workbook

        staff_list = load_staff(stored.content)
        if not stored.is_preview:
            return as_workbook(staff_list.lines, dict(enumerate(_outcome(stored)["reasons"])), language=language())
        proposal = _compare(read, stored, staff_list)
        return as_workbook(
            proposal.lines,
            {line_number: describe_rejected_line(line_number, proposal) for line_number in proposal.whys},
            language=language(),
        )

    def _uses_answers(self, read: Reading, staff_list: StaffList, choice: StaffImportChoices) -> bool:
        """Return whether the answers make any difference to the preview."""
        from saanphaen.workflows.organization.staff_import.applying import preview_staff_import
        from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices

        answered, unanswered = (
            preview_staff_import(
                read.session,
                staff_list,
                self.province,
                variant,
                may_staff=rules_for_current_user(read).may_staff,
                now=read.now,
            )
            for variant in (choice, StaffImportChoices())
        )
        return (answered.fingerprint, answered.questions, answered.secretary) != (
            unanswered.fingerprint,
            unanswered.questions,
            unanswered.secretary,
        )

    def _page(self, template: str, **context: object) -> ImportPage:
        return ImportPage(template, {"province": self.province, "province_name": area_name(self.province), **context})


@blueprint.get("/people/import")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Import people"), expect.ADMINS)
def list_provinces() -> str | Response:
    """Ask which province a staff list covers, unless the installation serves only one."""
    choices = _province_choices()
    if len(choices) == 1:
        return redirect(url_for("staffing.list_form", province=choices[0][0]), code=303)
    return render_template("staffing/list_provinces.html", provinces=choices)


@blueprint.get("/people/import/<province>")
@signed_in
@describe_route(_l("The form for a staff list of a province"), expect.OFFICE_HEADS)
def list_form(province: str) -> str:
    """Show the upload form for a staff list."""
    return pages.upload_page(_importer(province))


@blueprint.post("/people/import/<province>")
@signed_in
@takes_files
@describe_route(_l("Upload a staff list"), expect.OFFICE_HEADS.checked)
def list_submit(province: str) -> tuple[str, int] | Response:
    """Read an uploaded list, for the province of the form or else that of the URL."""
    importer = _importer(province)
    chosen = StaffImportAction().province
    return flow.upload(importer if chosen is None else _importer(chosen))


@blueprint.get("/people/import/<province>/<int:list_id>")
@signed_in
@describe_route(_l("What a staff list would change, or has changed"), expect.OFFICE_HEADS)
def list_show(province: str, list_id: int) -> str:
    """Show the preview of an import, or its result."""
    return pages.import_page(_importer(province), list_id)


@blueprint.post("/people/import/<province>/<int:list_id>")
@signed_in
@describe_route(_l("Review and import a staff list"), expect.OFFICE_HEADS)
def list_change(province: str, list_id: int) -> Response | tuple[str, int]:
    """Save the answers, and import the list if it was previewed with them."""
    importer = _importer(province)
    sent = StaffImportAction()
    # A pressed button's value comes last.
    back = url_for(
        "staffing.list_show",
        province=province,
        list_id=list_id,
        show=sent.show[-1:],
        page=sent.page[-1:],
        spelling_page=sent.spelling_page[-1:],
        missing_page=sent.missing_page[-1:],
        succession_page=sent.succession_page[-1:],
    )
    return flow.apply(importer, list_id, back)


@blueprint.get("/people/import/<province>/<int:list_id>/returned")
@signed_in
@describe_route(_l("Rows that were not imported"), expect.OFFICE_HEADS)
def list_returned(province: str, list_id: int) -> Response:
    """Send the rejected rows."""
    return pages.rejected_rows(_importer(province), list_id)


def _province_choices() -> list[tuple[str, str]]:
    areas = served_area_choices(clusters_too=True)
    with current_or_new_reading() as read:
        country = [(NATION, str(_("The whole country")))] if served_unit_code(read.session) == NATION else []
    return [*country, *((code, name) for code, name in areas if code in provinces() or code in clusters())]


def _importer(province: str) -> StaffImporter:
    with reading(hand_on=True) as read:
        return StaffImporter(read, province)


def typed_reason(form: Mapping[str, str]) -> str:
    """Return the reason in the form, and refuse one that is too long."""
    return validate_text_length(form.get("reason", "").strip(), MAX_REASON_LENGTH)


def _outcome(stored: StoredImport) -> Mapping[str, Any]:
    """Return the outcome of an import with its sentences in the reader's language."""
    from saanphaen.web.organization.staffing.staff_import.labels import describe_rejection, describe_staffing
    from saanphaen.web.organization.staffing.staff_import.store import stored_report

    outcome = outcome_of(stored)
    report = stored_report(outcome)
    reasons = [describe_rejection(rejection, report) for rejection in report.rejections]
    return {**outcome, "reasons": reasons, "staffing": describe_staffing(report)}


def _compare(read: Reading, stored: StoredImport, staff_list: StaffList) -> StaffImportProposal:
    from saanphaen.web.organization.staffing.staff_import.store import choice_of
    from saanphaen.workflows.organization.staff_import.applying import preview_staff_import

    return preview_staff_import(
        read.session,
        staff_list,
        stored.scope,
        choice_of(stored),
        may_staff=rules_for_current_user(read).may_staff,
        now=read.now,
    )
