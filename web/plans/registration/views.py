"""The page that registers a plan that was approved before the unit began to use the application.

Its form takes the approval letter, the plan book and spreadsheet lists of projects and indicators. It becomes a command
that a second person must confirm.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask import Blueprint, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import select
from typing_extensions import override
from werkzeug.datastructures import FileStorage
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, composition, file_store, reading
from saanphaen.web.core.forms.date_ranges import ANY_PAST_DATE
from saanphaen.web.core.http.uploads import describe_file_refusal
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import Choice, FileField, PastDay, Text, Upload
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.years import format_years_in
from saanphaen.web.imports.importer import TABLE_ENDINGS
from saanphaen.web.organization.approvals.descriptions import describes
from saanphaen.web.organization.approvals.forms import (
    ApprovalForm,
    earlier_command,
    send_for_confirmation,
    show_refusal,
)
from saanphaen.web.plans.attachments.personal_data import search_uploaded_book
from saanphaen.web.plans.checks.funders import FunderChoices
from saanphaen.web.plans.registration.labels import describe_registration_error, list_label
from saanphaen.web.plans.registration.page import describe_registration, registration_view
from saanphaen.web.plans.registration.questions import ListQuestions
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.errors import FileGone, FileRefused, ScannerUnavailable, StoreFull
from saanphaen.workflows.core.files.store import OPAQUE, StoredFile
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.errors import QuestionsOpen
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.plans.content.imports.lines import FILE_KINDS, ListKind
from saanphaen.workflows.plans.content.objects.codec import clean_content_text
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.storage.funder_answers import FundingSource, unconfirmed_sources
from saanphaen.workflows.plans.registration.commands import MAX_LETTER_NUMBER_LENGTH, RegisterPlan
from saanphaen.workflows.plans.registration.lists import ListFile, read_lists
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from saanphaen.workflows.plans.registration.queries import (
    REGISTERING_ROLES,
    check_unit,
    current_registrations,
    registrable_units,
)

_LIST_ENDINGS: Final = ",".join(TABLE_ENDINGS)

blueprint = Blueprint("registration", __name__, url_prefix="/plans/register")
set_access_heading(blueprint, "plans")
blueprint.add_app_template_global(registration_view)
describes(RegisterPlan, _l("Register the plan in force"), describe_registration)


class RegistrationQuery(Query):
    """The unit and the superseded plan that a link selects."""

    unit = Parameter(str)
    supersedes = Parameter(str)


class ListField(FileField):
    """A list in any format that the list readers know. It is never served, and the worker removes it later."""

    questions: ListQuestions | None = None

    @override
    def receive(self) -> None:
        super().receive()
        if self.value is not None:
            self.questions = ListQuestions(self.key, self.value.stored.sha256)
            self.questions.receive()

    @override
    def store(self, upload: FileStorage) -> None:
        name = clean_content_text(upload.filename or "")
        try:
            self.value = Attachment(name, file_store(composition().settings).put_opaque(upload.stream))
        except FileRefused as error:
            self.error = describe_file_refusal(error, name)
        except (ScannerUnavailable, StoreFull) as error:
            self.error = describe_registration_error(error)


class RegistrationForm(ApprovalForm):
    """The approval of the plan in force, with its book and lists. `earlier` is a command that is being corrected."""

    unit = Choice[str](_l("Plan of"))
    period = Text(_l("Plan period"), hint=_l("For example 2023-2027 or 2566-2570."), limit=40)
    approved_on = PastDay(_l("Approval date"), within=ANY_PAST_DATE)
    letter = Text(_l("Number of the approval letter"), limit=MAX_LETTER_NUMBER_LENGTH)
    scan = Upload(_l("Scan of the approval letter"))
    supersedes = Choice(
        _l("Supersedes"),
        required=False,
        empty="",
        hint=_l("Choose one only to correct a mistake. It stays on record, but is no longer public or searched."),
    )
    book = Upload(
        _l("Book of the approved plan"),
        required=False,
        hint=_l("Optional. Anybody can download it from the public site, unless it holds a citizen number."),
        photographs=False,
    )

    def __init__(self, read: Reading, earlier: RegisterPlan | None = None) -> None:
        self.sources: Sequence[FundingSource] = ()  # those of the project list that need an answer
        self.level = ""
        self.funders = FunderChoices().chosen
        codes = registrable_units(read, current_user.actor)
        units = sorted(read.session.scalars(select(Unit).where(Unit.code.in_(codes))), key=lambda unit: unit.name_order)
        super().__init__({"unit": units[0].code if len(units) == 1 else RegistrationQuery().unit})
        self.change("unit", choices={unit.code: translated(unit.name_th) for unit in units})
        documents = [registration.document for registration in current_registrations(read.session, codes)]
        if documents:
            self.change("supersedes", choices={plan.plan_key: translated(plan.title) for plan in documents})
        else:
            self.omit("supersedes")
        hint = _("Optional. An Excel, OpenDocument or CSV file, as your office keeps it.")
        for kind in FILE_KINDS:
            self.add(
                kind, Upload(list_label(kind), required=False, hint=hint, accept=_LIST_ENDINGS, receiver=ListField)
            )
        if earlier is not None:
            self._fill_in(earlier)

    def command(self, read: Reading) -> RegisterPlan | None:
        """Read the lists of a valid form and return the command. If that fails, mark the field and return None."""
        questions_by_kind = {
            file.key: file.questions for file in self.files if isinstance(file, ListField) and file.questions
        }
        files = {}
        for kind in FILE_KINDS:
            if (attached := self.values[kind]) is not None:
                with composition().files.open(attached.stored.sha256) as opened:
                    files[kind] = ListFile(attached.name, opened.read(), questions_by_kind[kind].answers)
        try:
            check_unit(read, current_user.actor, self.unit)
            period = FiscalYearRange.parse(self.period)
            lists = read_lists(read.session, self.unit, period, files)
        except DomainError as error:
            if file := next((file for file in self.files if file.key == error.facts.get("field")), None):
                file.error = describe_registration_error(error)
                if isinstance(error, QuestionsOpen):
                    questions_by_kind[file.key].question = error.questions[0]
            else:
                show_refusal(self, error)
            return None
        content = read_file(lists.content.encode())
        self.sources = unconfirmed_sources(read.session, content)
        self.level = content.frame.level
        if any(source.key not in self.funders for source in self.sources):
            project_list = next(file for file in self.files if file.key == ListKind.PROJECTS)
            project_list.error = _("Say below who pays for each funding source of this list, and send the form again.")
            return None
        return RegisterPlan(
            unit=self.unit,
            period=period,
            approved_on=self.approved_on,
            letter=tidy(self.letter),
            scan=self.scan,
            book=self.book,
            lists=lists,
            supersedes=self.supersedes or "",
            funders=tuple((source.text, str(self.funders[source.key])) for source in self.sources),
        )

    def _fill_in(self, earlier: RegisterPlan) -> None:
        supersedes = RegistrationQuery().supersedes
        self.initial = {
            "unit": earlier.unit,
            "period": format_years_in(earlier.period.text),
            "approved_on": earlier.approved_on,
            "letter": earlier.letter,
            "supersedes": earlier.supersedes if supersedes is None else supersedes,
        }
        attachments = {"scan": earlier.scan, "book": earlier.book}
        for report in earlier.lists.reports:
            attachments[report.kind] = Attachment(report.name, StoredFile(report.sha256, report.size, OPAQUE))
        for file in self.files:
            _reattach_if_stored(file, attachments.get(file.key))


def _reattach_if_stored(file: FileField, attached: Attachment | None) -> None:
    if attached is None:
        return
    try:
        composition().files.open(attached.stored.sha256).close()
    except FileGone:
        file.error = _("“%(name)s” is no longer stored. Attach it again.", name=attached.name)
    else:
        file.value = attached


@blueprint.get("")
@requires_role(ADMINISTRATOR, *REGISTERING_ROLES)
@describe_route(_l("Register the plan in force"), expect.PLAN_REGISTRARS)
def new() -> str:
    """Show the form."""
    with reading() as read:
        form = RegistrationForm(read, earlier_command(read, RegisterPlan))
        return render_template("registration/new.html", form=form)


@blueprint.post("")
@requires_role(ADMINISTRATOR, *REGISTERING_ROLES)
@describe_route(_l("Register the plan in force"), expect.PLAN_REGISTRARS.checked)
def send() -> Response | tuple[str, int]:
    """Ask a second person to confirm the registration, or show the errors at their fields."""
    with reading() as read:
        form = RegistrationForm(read)
    if form.validate():
        with reading() as read:
            command = form.command(read)
        if command is not None and (response := send_for_confirmation(form, lambda: command)) is not None:
            if command.book:
                search_uploaded_book(command.book.stored)
            return response
    return form.render("registration/new.html")
