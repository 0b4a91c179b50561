"""Recognises a repeated form before its view runs, and gives it the first submission's answer."""

from __future__ import annotations

import secrets
import time
from contextlib import suppress
from dataclasses import replace
from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

from flask import Flask, Response, current_app, flash, g, make_response, redirect, render_template, request, session
from flask_babel import gettext as _

from saanphaen.engine import SYSTEM, ConcurrentUpdate, DatabaseUnavailable
from saanphaen.web.core.composition import WRITE_OBSERVER, present_user, reading, unit_of_work
from saanphaen.web.core.http.public_site import is_public_site_request
from saanphaen.web.core.http.submitted_forms import (
    CREDENTIAL_BLUEPRINTS,
    FORM_TOKEN,
    find_sent_form,
    form_source_url,
    is_oversized_form,
)
from saanphaen.web.core.permissions.route_guards import is_background
from saanphaen.web.core.repeated_forms import records
from saanphaen.web.core.repeated_forms.fingerprints import (
    SEND_AGAIN,
    Fingerprint,
    form_token,
    has_text_or_files,
    take_fingerprint,
)
from saanphaen.web.core.repeated_forms.records import Answer, ArrivedTwice, EarlierSubmission, Submission

ALREADY_RECEIVED: Final = "already_received"
"""The URL argument that makes a public page, which has no session for messages, report a repeat."""
_FLASHES: Final = "_flashes"  # where Flask keeps the messages for the next page
_POLL_SECONDS: Final = 0.1
_MAX_POLLS: Final = 50


def install_repeated_forms(app: Flask) -> None:
    """Install the request hooks. Call this last, so that they run directly before and after the view."""
    app.before_request(_recognise)
    app.after_request(_finish)
    app.register_error_handler(ArrivedTwice, _answer_simultaneous)
    app.jinja_env.globals.update(form_token=form_token, is_already_received=lambda: ALREADY_RECEIVED in request.args)


def _recognise() -> Response | None:
    """Answer a repeat, or arrange that the form is recorded when its view saves."""
    fingerprint = _fingerprint_of_request()
    if fingerprint is None:
        return None
    submission = Submission(fingerprint, is_entry=has_text_or_files())
    if _is_sent_by_script():
        # A script sends many changes from one page, and only needs to show that its user has saved something.
        submission.fingerprint = replace(fingerprint, content=secrets.token_hex())
    elif earlier := _find_answered(fingerprint):
        if response := _answer_repeat(fingerprint, earlier):
            return response
        submission.replaces = earlier.id
    g.earlier_messages = len(session.get(_FLASHES, ()))
    setattr(g, WRITE_OBSERVER, submission)
    return None


def _fingerprint_of_request() -> Fingerprint | None:
    is_form = request.method == "POST" and request.endpoint and request.blueprint not in CREDENTIAL_BLUEPRINTS
    if not is_form or is_oversized_form() or is_background(current_app, request):
        return None
    if is_public_site_request(request):
        return take_fingerprint("", None) if request.form.get(FORM_TOKEN) else None
    if not (g.get("csrf_valid") and request.form.get(FORM_TOKEN) and present_user().is_authenticated):
        return None
    return take_fingerprint(present_user().person_id, present_user().actor.capacity)


def _is_sent_by_script() -> bool:
    return "HX-Request" in request.headers or request.headers.get("Sec-Fetch-Mode", "navigate") != "navigate"


def _find_answered(fingerprint: Fingerprint) -> EarlierSubmission | None:
    """Return the record of an equal submission. If its request is still running, wait a little for its answer."""
    earlier = None
    for _poll in range(_MAX_POLLS):
        with reading() as read:
            earlier = records.find_earlier(read, fingerprint)
        if earlier is None or earlier.answer is not None:
            break
        time.sleep(_POLL_SECONDS)
    return earlier


def _answer_repeat(fingerprint: Fingerprint, earlier: EarlierSubmission) -> Response | None:
    """Return the response to a repeat, or None if the view has to run again.

    Whatever staff have saved since may have undone the first submission, and one without an answer may have failed
    halfway, so only the user can then tell.
    """
    if not fingerprint.sender:
        return _repeat_answer(earlier)
    with reading() as read:
        is_own_change = records.has_saved_since(read, earlier, fingerprint.sender)
        may_be_undone = is_own_change or records.may_be_undone_by_colleague(read, earlier)
    if earlier.answer and not may_be_undone:
        return _repeat_answer(earlier)
    if request.form.get(SEND_AGAIN) == str(earlier.id) or (is_own_change and not earlier.is_entry):
        return None
    page = render_template(
        "already_received.html", earlier=earlier, location=_answer_of(earlier).location, sent=find_sent_form()
    )
    return make_response(page, HTTPStatus.CONFLICT)


def _answer_of(earlier: EarlierSubmission) -> Answer:
    """Return the first answer. If its request failed after saving, lead to the form's page."""
    return earlier.answer or Answer(form_source_url() or request.script_root + request.path, [])


def _repeat_answer(earlier: EarlierSubmission) -> Response:
    """Lead to the same page as the first time, with its messages, since a double tap discards the first response."""
    location, messages = _answer_of(earlier)
    if is_public_site_request(request):
        url = urlsplit(location)
        location = url._replace(query="&".join(filter(None, [url.query, f"{ALREADY_RECEIVED}=1"]))).geturl()
    else:
        notice = ("active", _("This form was already received, so nothing was recorded a second time."))
        for category, text in [notice, *messages]:
            if (category, text) not in session.get(_FLASHES, ()):
                flash(text, category)
    return make_response(redirect(location, HTTPStatus.SEE_OTHER))


def _answer_simultaneous(_error: ArrivedTwice) -> Response:
    submission: Submission = g.pop(WRITE_OBSERVER)
    if earlier := _find_answered(submission.fingerprint):
        return _repeat_answer(earlier)
    # The other request was released, for example because it only showed a preview, so the browser sends this one again.
    return make_response(redirect(request.script_root + request.full_path, HTTPStatus.TEMPORARY_REDIRECT))


def _return_refused_text(
    submission: Submission, response: Response, messages: list[tuple[str, str]]
) -> Response | None:
    """Return a page with the typed text, if a saved form came again with other entries and its answer drops them."""
    is_gone = response.status_code in {HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND}
    is_only_warned = bool(response.location) and _are_warnings(messages)
    if not (submission.fingerprint.sender and (is_gone or is_only_warned)):
        return None
    with reading() as read:
        first_answer = records.find_answer_to_other_content(read, submission.fingerprint)
    if first_answer is None or (sent := find_sent_form()) is None or not sent.texts:
        return None
    if is_only_warned and _are_warnings(first_answer.messages):  # This form warns when it saves, as a request does.
        return None
    location = response.location or first_answer.location
    page = render_template("sent_with_other_entries.html", location=location, texts=sent.texts, is_gone=is_gone)
    return make_response(page, HTTPStatus.CONFLICT)


def _are_warnings(messages: list[tuple[str, str]]) -> bool:
    return {category for category, _text in messages} == {"due"}


def _finish(response: Response) -> Response:
    """Store the answer to a form that was saved. One that got a page instead of a redirect can be sent again."""
    submission: Submission | None = g.pop(WRITE_OBSERVER, None)
    if submission is None or response.status_code >= HTTPStatus.INTERNAL_SERVER_ERROR or _is_sent_by_script():
        return response
    messages = session.get(_FLASHES, [])[g.earlier_messages :]
    with suppress(ConcurrentUpdate, DatabaseUnavailable):  # the response is right even without its record
        if submission.is_saved:
            with unit_of_work(SYSTEM) as uow:
                if response.location and response.status_code != HTTPStatus.TEMPORARY_REDIRECT:  # which posts it on
                    records.store_answer(uow, submission, Answer(response.location, messages))
                else:
                    records.release(uow, submission.fingerprint)
        elif (earlier := _find_answered(submission.fingerprint)) and earlier.id != submission.replaces:
            # The view found the work done, because an equal request saved it while this one was being checked.
            session[_FLASHES] = session.get(_FLASHES, [])[: g.earlier_messages]
            return _repeat_answer(earlier)
        return _return_refused_text(submission, response, messages) or response
    return response
