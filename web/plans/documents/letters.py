"""The routes that list, download, number and regenerate a plan's letters and minutes.

A letter is generated from a task (`LetterContext`). It is a draft while the task is open. Afterwards it is stored on
the first request, and that copy is called a "print". The seal is the office's digital signature, and the registry is
the office's department that numbers outgoing letters.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from typing import Final

from flask import abort, flash, make_response, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_edit, confirm_outcome
from saanphaen.web.core.inputs import Action, Button, Code, Parameter, Query
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.stored_files import damaged_file_response
from saanphaen.web.core.task_forms import FormSchemaError
from saanphaen.web.plans.attachments.first_pages import no_first_page, send_first_page, wants_first_page
from saanphaen.web.plans.documents.letter_number_form import LetterNumberForm
from saanphaen.web.plans.documents.letter_page import (
    FULL_ACCESS_READERS,
    awaits_signature,
    current_reader,
    letters_url,
    readable_letters,
    serve_letter,
)
from saanphaen.web.plans.documents.page import describe_rendering_error
from saanphaen.web.plans.documents.views import blueprint
from saanphaen.web.plans.plan_page.page import PlanView, may_draft, render_page, visible_document
from saanphaen.web.plans.seals.office_seal import office_seal
from saanphaen.web.processes.tasks.form_loading import read_form
from saanphaen.web.processes.tasks.page_sections.missing_minutes import minutes_advice
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.documents.errors import NotPrinted
from saanphaen.workflows.plans.documents.models import StoredLetter
from saanphaen.workflows.plans.documents.official_letters.context import LetterContext
from saanphaen.workflows.plans.documents.official_letters.numbering import number_letter
from saanphaen.workflows.plans.documents.official_letters.printing import (
    SUFFIXES,
    StoredCopy,
    build_letter_order,
    find_current_print,
    list_stored_letters,
    read_stored_letter,
    resealing_order,
    store_letter,
)
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.wet_signatures import is_signature, wet_signature_refusal
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.processes.tasks.drafts import find_draft

_LETTERS_URL: Final = "/plans/<cycle>/<unit>/letters"
blueprint.add_app_template_global(minutes_advice)


class LetterQuery(Query):
    """The task whose letter is downloaded, or a superseded copy."""

    task = Code()
    copy_id = Parameter(str, name="print")


class LetterAction(Action):
    """The letter that a button regenerates or numbers."""

    kind = Code()
    task = Code()
    replaces = Parameter(int, default=0, name="print")
    only_seal = Button()


@blueprint.get(f"{_LETTERS_URL}/<kind>.<suffix>")
@signed_in
@describe_route(
    _l("A letter of a plan as a file"),
    expect.DRAFT_LETTER_READERS,
    trace=_l("It is stored on first request. File access is logged."),
)
def letter(cycle: str, unit: str, kind: str, suffix: str) -> Response:
    """Send the letter of the query's `task`, or the latest of its kind. `print` selects a superseded copy."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        if suffix not in SUFFIXES:
            abort(404)
        stored_copies = list_stored_letters(read.session, document)
    query = LetterQuery()
    if query.copy_id is not None:
        requested_key = (query.copy_id, kind) if current_reader(document) in FULL_ACCESS_READERS else None
        requested_copy = next(
            (candidate for candidate in stored_copies if (str(candidate.id), candidate.kind) == requested_key), None
        ) or abort(404)
        return _serve_stored_letter(document, requested_copy.id, suffix)
    with reading() as read:
        letter_context = _requested_letter(read, document, kind, query.task)
    if wants_first_page() and not awaits_signature(letter_context):
        return no_first_page()
    try:
        if letter_context.is_draft:
            return _serve_draft(letter_context, suffix)
        stored = find_current_print(stored_copies, letter_context)
        return _serve_stored_letter(document, stored.id if stored else _render_and_store(letter_context).id, suffix)
    except NotPrinted as error:
        return _rendering_error_response(document, error)


@blueprint.post(_LETTERS_URL)
@signed_in
@describe_route(_l("Regenerate a letter"), expect.RUNNING_PLAN_DRAFTERS.not_found)
def renew_letter(cycle: str, unit: str) -> Response:
    """Regenerate a letter with the current seal and, optionally, letterhead and version. The old copy is kept."""
    with reading() as read:
        document, letter_context = _letter_to_change(read, cycle, unit)
    if letter_context.is_draft:
        abort(404)
    try:
        copy = _render_and_store(letter_context, replaces=LetterAction().replaces, only_seal=LetterAction().only_seal)
    except NotPrinted as error:
        return _rendering_error_response(document, error)
    confirm_outcome(copy.is_new, _("The letter has been regenerated. The previous copy is kept."))
    return redirect(letters_url(plan_key(cycle, unit)), code=303)


@blueprint.post(f"{_LETTERS_URL}/number")
@signed_in
@describe_route(_l("Enter the registry's number"), expect.RUNNING_PLAN_DRAFTERS.not_found)
def save_number(cycle: str, unit: str) -> Response:
    """Record the registry's number of a letter that was signed online."""
    with reading() as read:
        document, signed = _letter_to_change(read, cycle, unit)
        if not signed.takes_number:
            abort(404)
        form = LetterNumberForm(signed)
    if saved := form.submit(lambda uow: number_letter(uow, signed, form.number, previous=form.previous or "")):
        confirm_edit(saved.result, _("The letter now has its number."))
        if round_id := int_cursor("round"):
            return redirect(url_for("invitations.show", unit=unit, round_id=round_id), code=303)
        return redirect(letters_url(plan_key(cycle, unit)), code=303)
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        page = render_page(read, document, PlanView(read, current_user, document), tab="documents", refused_number=form)
    return make_response(page, form.status)


def _letter_to_change(read: Reading, cycle: str, unit: str) -> tuple[Document, LetterContext]:
    document = visible_document(read, current_user, plan_key(cycle, unit))
    if not may_draft(current_user, document):
        raise NotAuthorized
    action = LetterAction()
    return document, _requested_letter(read, document, action.kind, action.task)


def _requested_letter(read: Reading, document: Document, kind: str, task_id: str) -> LetterContext:
    occasions = readable_letters(read, document, LetterKind(kind)) if kind in set(LetterKind) else []
    return next(
        (letter_context for letter_context in reversed(occasions) if task_id in {"", letter_context.task.id}), None
    ) or abort(404)


def _serve_draft(letter_context: LetterContext, suffix: str) -> Response:
    with reading() as read:
        order = build_letter_order(
            read, _with_form_input(read, letter_context), site=composition().settings.printed_site_url
        )
        task = letter_context.task
        document = letter_context.document
        if is_signature(task, document) and not wet_signature_refusal(read, task, document):
            order = replace(order, facts=replace(order.facts, is_draft=False))  # this print is signed by hand
    if wants_first_page():
        return send_first_page(order, lambda: order.print("pdf")[0]["pdf"])
    with printing_turn():
        body = order.print(suffix)[0][suffix]
    return serve_letter(letter_context.document, letter_context.kind, suffix, body, is_draft=order.facts.is_draft)


def _with_form_input(read: Reading, letter_context: LetterContext) -> LetterContext:
    """Fill a draft letter from the task's form. Only the person who typed unsent input gets to see it."""
    task = read.tasks.get(letter_context.task.id)
    user = current_user
    draft = find_draft(read.session, task.id, user.person_id)
    values = {}
    with suppress(FormSchemaError):
        if (form := read_form(read, task)) is not None:
            typed = draft.typed if draft else None
            if may_draft(user, letter_context.document) and (
                recorded := composition().panels.inputs(read, task, typed or {})
            ):
                typed = {**(typed or {}), **{name: list(texts) for name, texts in recorded.items()}}
            values = form.values_so_far(form.without_decision(composition().panels.variables(read, task)), typed)
    is_candidate = task.is_offered_to(user.person_id, user.actor.groups)
    return replace(letter_context, task=task, form_values=values, by=user.actor if is_candidate else None)


def _render_and_store(
    letter_context: LetterContext, *, replaces: int | None = None, only_seal: bool = False
) -> StoredCopy:
    """Render a letter in all formats, store it, and return the current copy."""
    site = composition().settings.printed_site_url
    with reading() as read:
        if only_seal:
            order = resealing_order(read, letter_context, site=site)
        else:
            order = build_letter_order(read, letter_context, use_current_style=replaces is not None, site=site)
    sealer = office_seal(composition().engine, composition().settings).sealer() if letter_context.takes_seal else None
    with printing_turn():
        files, style = order.print(*SUFFIXES, sealer=sealer)
    return transact(
        lambda uow: store_letter(uow, letter_context, files, (style.version, order.letterhead_id), replaces=replaces)
    )


def _serve_stored_letter(document: Document, copy_id: int, suffix: str) -> Response:
    with reading() as read:
        stored = read.session.get_one(StoredLetter, copy_id)
        try:
            body = read_stored_letter(stored, suffix)
        # The stored bytes no longer match their hash.
        except SealBroken:
            return damaged_file_response(stored.hashes[suffix])
    return serve_letter(document, LetterKind(stored.kind), suffix, body, is_draft=False)


def _rendering_error_response(document: Document, error: NotPrinted) -> Response:
    # The category "late" is styled as an error.
    flash(describe_rendering_error(error.trouble, error.said, error.line, of_letters=True), "late")
    return redirect(letters_url(document.plan_key), code=303)
