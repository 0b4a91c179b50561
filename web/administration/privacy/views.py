"""Pages on which users see their own personal data, and administrators export or anonymise a person's data."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from flask import Blueprint, Response, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import select
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.web.administration.privacy.exports import counts, export
from saanphaen.web.administration.privacy.forms import PASSAGE_PREFIX, AnonymisationForm, ExportForm, LoggedActionForm
from saanphaen.web.administration.privacy.index_cleanup import clean_after_erasure
from saanphaen.web.administration.privacy.labels import RETENTION_LABELS, TABLE_LABELS
from saanphaen.web.administration.privacy.mentions import Mentions, PassagesUndecided, find_mentions
from saanphaen.web.administration.privacy.person import DataSubject, find_subject
from saanphaen.web.administration.privacy.request_log import logged_requests
from saanphaen.web.administration.privacy.restore_copies import delete_restore_copies
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.forms.confirm_effects import sent_again
from saanphaen.web.core.forms.people_picker import whole_register
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.inputs import Action, Query, RecordId, SearchText
from saanphaen.web.core.pagination import cursor_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor, requires_role, signed_in
from saanphaen.web.core.task_forms import Hits, Option
from saanphaen.web.core.text.formatting import long_date
from saanphaen.workflows.organization.models import HAS_LEFT, Person
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.roles import ADMINISTRATOR

if TYPE_CHECKING:
    from saanphaen.web.administration.privacy.anonymisation import AnonymisationPreview

MAX_RESULTS: Final = 50
blueprint = Blueprint("privacy", __name__)
set_access_heading(blueprint, "administration")


class PersonSearch(Action):
    """The name or ID to search for."""

    name = SearchText(limit=100)


class RequestsPage(Query):
    """The last entry of the previous page."""

    before = RecordId()


@blueprint.get("/my-data")
@signed_in
@describe_route(_l("View your personal data"), expect.ANY_USER, heading="account")
def mine() -> str:
    """Show which data is stored about the current user, why and for how long."""
    with reading() as read:
        subject = find_subject(read.session, current_user.person_id)
        row_counts = counts(read.session, subject)
        person = read.session.get(Person, subject.id)
        rows = [
            (TABLE_LABELS[table], number, RETENTION_LABELS[table])
            for table, number in row_counts.items()
            if table in TABLE_LABELS
        ]
        return render_template("privacy/mine.html", subject=subject, email=person.email if person else None, shown=rows)


@blueprint.post("/my-data/file")
@signed_in
@describe_route(_l("Export your personal data"), expect.ANY_USER, heading="account")
def my_file() -> Response:
    """Download all data that is stored about the current user."""
    with reading() as read:
        subject = find_subject(read.session, current_user.person_id)
        content = "".join(export(read.session, subject, read.now))
    transact(lambda uow: _log_export(uow, subject, "own"))
    return _as_file(content)


def _log_export(uow: Reading, subject: DataSubject, reason: str) -> None:
    """Log an export. The file is made before this transaction, so that other writers do not wait for it."""
    from saanphaen.web.administration.privacy.anonymisation import record_privacy_action

    record_privacy_action(uow, "export", subject, reason=reason, counts=counts(uow.session, subject))


@blueprint.get("/privacy")
@requires_role(ADMINISTRATOR)
@describe_route(_l("People whose data is stored"), expect.ADMINS)
def index() -> str:
    """Show the search for people, and list those who have left."""
    return _render_search("")


@blueprint.post("/privacy")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Find a person by name"), expect.ADMINS)
def find() -> str:
    """Find a person by name. This uses POST to keep names out of URLs."""
    return _render_search(PersonSearch().name)


def _render_search(search_text: str) -> str:
    with reading() as read:
        people = whole_register(read)
        by_id = people.chosen(search_text) if search_text else None
        if by_id:
            hits = Hits((by_id,))
        elif search_text:
            hits = people.find(search_text)
        else:
            hits = _former_staff(read)
        return render_template("privacy/index.html", found=hits, search_text=search_text)


def _former_staff(read: Reading) -> Hits:
    """Return the people who have left, most recent first. Their data may be due for anonymisation."""
    query = (
        select(Person)
        .where(HAS_LEFT, Person.left_at <= read.now)
        .order_by(Person.left_at.desc())
        .limit(MAX_RESULTS + 1)
    )
    people = read.session.scalars(query).all()
    notes = [_("left %(when)s", when=long_date(day)) if (day := last_day(leaver.left_at)) else "" for leaver in people]
    options = tuple(Option(leaver.name, leaver.id, explain=note) for leaver, note in zip(people, notes, strict=True))
    return Hits(options[:MAX_RESULTS], more=len(people) > MAX_RESULTS)


@blueprint.get("/privacy-requests")
@requires_admin_or_auditor
@describe_route(_l("Exports and anonymisations"), expect.ADMINS_AND_AUDITORS)
def requests() -> str:
    """List all exports and anonymisations, with who made them, when and why."""
    with reading() as read:
        entries = logged_requests(read.session, before=RequestsPage().before, limit=MAX_RESULTS + 1)
        entries, page = cursor_page("before", entries, MAX_RESULTS, lambda entry: entry.id)
        return render_template("privacy/requests.html", entries=entries, page=page)


@blueprint.get("/privacy/<person_id>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("View a person's data"), expect.RECORD_ADMINS)
def person(person_id: str) -> str:
    """Show a person's stored data, which of it anonymisation would remove, and which the law requires keeping."""
    return _person_page(person_id)


@blueprint.post("/privacy/<person_id>/file")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Export a person's data"), expect.RECORD_ADMINS)
def file(person_id: str) -> Response | tuple[str, int]:
    """Download all data that is stored about a person. A reason is required and logged."""
    form = ExportForm(instance="export")
    if form.validate():
        with reading() as read:
            subject = find_subject(read.session, person_id)
            found = find_mentions(read, subject)
            if found.undecided(form.answers(), for_erasure=False):
                return _confirmation_page(form, found)
            content = "".join(export(read.session, subject, read.now, mentions=found, answers=form.answers()))
        if form.submit(lambda uow: _log_export(uow, subject, form.reason)):
            return _as_file(content)
    return _person_page(person_id, export_form=form), form.status


@blueprint.post("/privacy/<person_id>/anonymise")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Anonymise a person"), expect.RECORD_ADMINS.checked)
def take_out(person_id: str) -> AnyResponse | tuple[str, int]:
    """Anonymise a person, after asking for confirmation."""
    from saanphaen.web.administration.privacy.anonymisation import anonymise, preview

    with reading() as read:
        form = AnonymisationForm(find_subject(read.session, person_id))

    def subject_in(read: Reading) -> DataSubject:
        return find_subject(read.session, person_id, other_names=form.other_names())

    if form.validate():
        with reading() as read:
            impact = preview(read, subject_in(read))
            has_open_questions = bool(impact.mentions.undecided(form.answers(), for_erasure=True))
            if impact.is_possible and (has_open_questions or not form.is_confirmed):
                return _confirmation_page(form, impact.mentions, impact)
    if saved := form.submit(lambda uow: anonymise(uow, subject_in(uow), reason=form.reason, answers=form.answers())):
        delete_restore_copies(composition().engine)
        clean_after_erasure(composition().engine)
        flash(
            _("The person has been anonymised. Their name was replaced with %(ref)s.", ref=saved.result.reference),
            "done",
        )
        return redirect(url_for("privacy.index"), code=303)
    return _person_page(person_id, anonymisation_form=form), 422


def _confirmation_page(
    form: LoggedActionForm, mentions: Mentions, impact: AnonymisationPreview | None = None
) -> tuple[str, int]:
    """Ask about each doubtful passage. For an anonymisation, `impact` also says what goes and what stays."""
    # The page sends the same form again, with `sure` and the answers added.
    sent = [(name, value) for name, value in sent_again({"sure": "1"}) if not name.startswith(PASSAGE_PREFIX)]
    page = render_template(
        "privacy/confirm.html",
        sent=sent,
        subject=mentions.subject,
        found=impact,
        doubts=mentions.questions(for_erasure=impact is not None),
        passage_prefix=PASSAGE_PREFIX,
        error=_(PassagesUndecided.user_message) if form.is_confirmed else "",
        words=TABLE_LABELS,
        request_form=form,
    )
    return page, 422


def _person_page(
    person_id: str, *, export_form: ExportForm | None = None, anonymisation_form: AnonymisationForm | None = None
) -> str:
    from saanphaen.web.administration.privacy.anonymisation import preview

    with reading() as read:
        subject = find_subject(read.session, person_id)
        impact = preview(read, subject)
        return render_template(
            "privacy/person.html",
            subject=subject,
            found=impact,
            positions=[directory().group_title(read.session, position) for position in impact.positions],
            own=counts(read.session, subject),
            entries=logged_requests(read.session, person_id=subject.id, limit=MAX_RESULTS),
            words=TABLE_LABELS,
            retention_labels=RETENTION_LABELS,
            export_form=export_form or ExportForm(instance="export"),
            anonymisation_form=anonymisation_form or AnonymisationForm(subject),
        )


def _as_file(content: str) -> Response:
    response = download(content.encode(), "personal-data.json", "application/json")
    response.headers["Content-Security-Policy"] = "default-src 'none'; frame-ancestors 'none'; sandbox"
    return response
