"""The routes and template values of the demo tools, including the mailbox that shows stored emails.

The tools answer only browsers on the same machine.
"""

from __future__ import annotations

import threading
from typing import Final

from flask import Blueprint, Flask, abort, current_app, flash, redirect, render_template, request, session, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.http.preferences import (
    LANGUAGES,
    PreferenceChoice,
    select_locale,
    set_session_language,
)
from saanphaen.web.core.inputs import Action, Code, OneOf, Query
from saanphaen.web.core.outbound.smtp.demo_mailbox import DemoMailbox
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.search.results import install_search_translation
from saanphaen.web.organization.accounts.authentication.sign_in import is_demo_visitor
from saanphaen.web.simulation.demo.english_pages import translate_response
from saanphaen.web.simulation.demo.fast_forward import FastForward
from saanphaen.web.simulation.demo.mailbox import read_email, read_emails
from saanphaen.web.simulation.demo.people import LATE_OFFICER, set_language, toolbar_people
from saanphaen.web.simulation.demo.tour import statutory_process, tour, waiting_conversation_url
from saanphaen.workflows.simulation.demo.english import translate_text

PAGE_SIZE: Final = 30
_TONES: Final = ("active", "due", "late", "done", "neutral")
_SHARE_LANGUAGE: Final = frozenset({"accounts.demo_switch", "preferences.language", "demo.advance"})
_ADVANCING: Final = threading.Lock()
blueprint = Blueprint("demo", __name__, url_prefix="/demo")


def install_demo(app: Flask) -> None:
    """Register the demo tools on an application whose engine runs on the demo clock."""
    app.register_blueprint(blueprint)
    app.jinja_env.globals.update(demo_toolbar=_toolbar, demo_tour=tour, demo_process=statutory_process)
    app.after_request(translate_response)
    install_search_translation(app, translate_text)


class ComponentFilter(Query):
    """The sample filter on the page of components."""

    tone = OneOf(_TONES, default="")


class MailboxQuery(Query):
    """The email that the mailbox shows."""

    email = Code(limit=64)


class ClockAdvance(Action):
    """How far the demo's clock advances."""

    target = OneOf(("day", "escalation"), name="to")


@blueprint.before_request
def _only_local_visitors() -> None:
    if not is_demo_visitor():
        abort(404)


@blueprint.before_app_request
def _share_language() -> None:
    """Apply the visitor's language to all invented people before it matters for a page or an email."""
    if request.method == "POST" and request.endpoint in _SHARE_LANGUAGE and is_demo_visitor():
        if chosen := PreferenceChoice().language:
            set_session_language(chosen)
        transact(lambda uow: set_language(uow, select_locale()), actor=SYSTEM)


@blueprint.before_app_request
def _start_in_browser_language() -> None:
    """Choose a new visitor's language. A browser that asks for neither Thai nor English gets English."""
    if request.endpoint == "accounts.sign_in" and "language" not in session and request.accept_languages:
        asked = (tag.partition("-")[0].lower() for tag, quality in request.accept_languages if quality)
        set_session_language(next((code for code in asked if code in LANGUAGES), "en"))


@blueprint.get("/components")
@public
def components() -> str:
    """Show the components of staff pages to contributors."""
    pagination = offset_page("page", 3, size=1)
    return render_template(
        "demo/components.html",
        tones=_TONES,
        chosen=ComponentFilter().tone,
        pagination=pagination,
        now=composition().engine.clock.now(),
    )


@blueprint.post("/clock")
@public
def advance() -> Response:
    """Advance the clock to the next working day or the next escalation, then show the mailbox."""
    target = ClockAdvance().target
    if target is None:
        abort(400)
    with _ADVANCING:
        forward = FastForward(current_app._get_current_object())  # type: ignore[attr-defined]  # noqa: SLF001
        if target == "day":
            forward.to_next_working_day()
        elif not forward.to_next_escalation():
            # "due" is the style of a warning.
            flash(_("No deadline is about to escalate. Complete a task to start a new deadline."), "due")
    return redirect(url_for("demo.mailbox"), code=303)


@blueprint.get("/mailbox")
@public
def mailbox() -> str:
    """List the emails to all recipients, and show the chosen one.

    The first email opens by default, unless the tour's story has yet to reach its escalation.
    """
    files = _mailbox().files()
    page = offset_page("page", len(files), size=PAGE_SIZE)
    chosen = MailboxQuery().email
    with reading() as read:
        emails = read_emails(read, page.slice(files))
        conversation_url = waiting_conversation_url(read)
        opened = next((read_email(read, file) for file in files if file.stem == chosen), None)
    if opened is None and emails and (emails[0].is_escalation or not conversation_url):
        opened = emails[0]
    return render_template(
        "demo/mailbox.html",
        emails=emails,
        opened=opened,
        officer=LATE_OFFICER,
        conversation_url=conversation_url,
        pagination=page,
        now=composition().engine.clock.now(),
    )


def _mailbox() -> DemoMailbox:
    return DemoMailbox(composition().settings.demo_dir)


def _toolbar() -> dict[str, object] | None:
    """Return the toolbar's values without a database query, because error pages show it too."""
    if not is_demo_visitor():
        return None
    return {"people": toolbar_people(), "now": composition().engine.clock.now(), "emails": len(_mailbox().files())}
