"""The routes and template values of the demo tools, including the mailbox that shows stored emails.

The tools answer only browsers on the same machine.
"""

from __future__ import annotations

import datetime as dt
import json
import re
import threading
from dataclasses import dataclass
from email import message_from_bytes, policy
from email.message import Message
from pathlib import Path
from typing import Final

import lxml.html
from flask import Blueprint, Flask, abort, current_app, flash, redirect, render_template, request, session, url_for
from flask_babel import gettext as _
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.http.preferences import (
    LANGUAGES,
    PreferenceChoice,
    safe_page_url,
    select_locale,
    set_session_language,
)
from saanphaen.web.core.inputs import Action, OneOf, Query
from saanphaen.web.core.outbound.smtp.demo_mailbox import DemoMailbox
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.search.results import install_search_translation
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.web.organization.accounts.authentication.sign_in import is_demo_visitor
from saanphaen.web.simulation.demo.english_pages import translate_response
from saanphaen.web.simulation.demo.fast_forward import FastForward
from saanphaen.web.simulation.demo.people import LATE_OFFICER, set_language, toolbar_people
from saanphaen.web.simulation.demo.tour import statutory_process, tour, waiting_conversation_url
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.simulation.demo.english import translate_text

_ANY_LOCAL_PORT: Final = r"http://(?:127\.0\.0\.1|localhost|\[::1\]):\d+"  # the port may differ after a restart
_NOTIFICATION: Final = re.compile(r"/notifications/(\d{1,15})\b")

PAGE_SIZE: Final = 30
_TONES: Final = ("active", "due", "late", "done", "neutral")
_SHARE_LANGUAGE: Final = frozenset({"accounts.demo_switch", "preferences.language", "demo.advance"})
_ADVANCING: Final = threading.Lock()
blueprint = Blueprint("demo", __name__, url_prefix="/demo")


@dataclass(frozen=True, slots=True)
class Span:
    """A piece of an email's text. If it is a link into the demo, `path` is its target."""

    text: str
    path: str = ""

    @property
    def needs_sign_in(self) -> bool:
        """Whether the link only works for the signed-in recipient, unlike password links and the public site."""
        return not self.path.startswith(("/begin", "/p/"))


@dataclass(frozen=True, slots=True, kw_only=True)
class Email:
    """An email with its recipient. `person` and `position` are empty if the recipient is not a staff member."""

    subject: str
    sent_at: dt.datetime
    address: str
    person: str
    position: Capacity | None
    body: list[Span]
    is_escalation: bool
    layout: list[tuple[str, Span]]  # The styled paragraphs and the button of an escalation's HTML part.


def read_email(read: Reading, file: Path) -> Email:
    """Parse a stored email and look up its recipient."""
    message = message_from_bytes(file.read_bytes(), policy=policy.default)
    plain = message.get_body(("plain",))
    address = str(message["To"])
    body = _split_links(plain.get_content().strip() if plain is not None else "")
    notification_ids = [int(match[1]) for span in body if (match := _NOTIFICATION.match(span.path))]
    notifications = read.session.scalars(select(Notification).where(Notification.id.in_(notification_ids))).all()
    groups = {json.loads(notification.facts).get("group") for notification in notifications}
    person = read.session.scalar(select(Person.id).where(Person.email == address).limit(1)) or ""
    positions = directory().capacities_of(read.session, person, read.now)
    return Email(
        subject=str(message["Subject"]),
        sent_at=message["Date"].datetime,
        address=address,
        person=person,
        # Of several positions, prefer the one to which the notification was addressed.
        position=max(positions, key=lambda capacity: not groups.isdisjoint(capacity.groups), default=None),
        body=body,
        is_escalation=any(map(_is_escalation, notifications)),
        layout=_read_layout(message),
    )


def _read_layout(message: Message) -> list[tuple[str, Span]]:
    """Return the parts of an email that has a headline, each with its style. Other emails are shown as text."""
    rich = next((part for part in message.walk() if part.get_content_type() == "text/html"), None)
    content = rich.get_payload(decode=True) if rich else None
    if not isinstance(content, bytes) or b'data-part="headline"' not in content:
        return []
    layout = []
    for element in lxml.html.fromstring(content.decode()).iterfind(".//*[@data-part]"):
        path = "".join(span.path for span in _split_links(element.get("href", "")))
        layout.append((element.get("data-part", ""), Span(" ".join(element.text_content().split()), path)))
    return layout


def _is_escalation(notification: Notification) -> bool:
    """Return whether a superior is told of late work. The planner who waits for that work only gets a copy."""
    group = json.loads(notification.facts).get("group")
    is_for_planner = bool(group) and group == planner_of(split_group(group)[1])
    return notification.kind == MessageKind.OVERDUE_BELOW and not is_for_planner


def _split_links(text: str) -> list[Span]:
    site = composition().settings.site_url
    pieces = re.split(rf"(?:{re.escape(site)}|{_ANY_LOCAL_PORT})(/\S*)", text)
    return [
        Span(site + piece, safe_page_url(piece, "")) if index % 2 else Span(piece) for index, piece in enumerate(pieces)
    ]


def install_demo(app: Flask) -> None:
    """Register the demo tools on an application whose engine runs on the demo clock."""
    app.register_blueprint(blueprint)
    app.jinja_env.globals.update(demo_toolbar=_toolbar, demo_tour=tour, demo_process=statutory_process)
    app.after_request(translate_response)
    install_search_translation(app, translate_text)


class ComponentFilter(Query):
    """The sample filter on the page of components."""

    tone = OneOf(_TONES, default="")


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
    """List the emails to all recipients: the latest day first, and each day's escalations first."""
    files = _mailbox().files()
    page = offset_page("page", len(files), size=PAGE_SIZE)
    with reading() as read:
        emails = [read_email(read, file) for file in page.slice(files)]
        conversation_url = waiting_conversation_url(read)
    emails.sort(key=lambda email: (bangkok_date(email.sent_at), email.is_escalation), reverse=True)
    return render_template(
        "demo/mailbox.html",
        emails=emails,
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
