"""Where a person is told beside their e-mail: their webhook, LINE, browsers, and the secret address of their dates."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import secrets
from collections.abc import Callable
from importlib.resources import files
from typing import Any, Final

from flask import Blueprint, Response, abort, flash, redirect, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import delete
from werkzeug.wrappers import Response as AnyResponse

from engine import SYSTEM, UnitOfWork
from web.core.composition import composition, reading, transact
from web.core.encryption import present_sealer
from web.core.http.extensions import csrf
from web.core.outbound.http_client import AddressForbidden, check
from web.core.permissions.route_guards import public, signed_in
from web.notifications.calendar_feeds import FEED, lookup_of
from web.notifications.delivery.http_transports import new_webhook_secret
from web.notifications.delivery.transports import SEALED_FOR
from web.notifications.line_account import address_of, answer, hear
from web.notifications.preferences import LINE_CODE, Fresh, choose, settings_page
from workflows.notifications.channels import Channel
from workflows.notifications.models import Address
from workflows.notifications.preference_commands import (
    MOST_ADDRESSES,
    TooManyAddresses,
    add_address,
    remove_address,
)

LARGEST_ID: Final = 2**63 - 1
LONGEST_KEY: Final = 200
MOST_EVENTS: Final = 100
LONGEST_EVENTS: Final = 256 * 1024
blueprint = Blueprint("own_addresses", __name__)


@blueprint.post("/notifications/settings/feed")
@signed_in
def new_feed() -> str | tuple[str, int]:
    """Give the person's dates a new secret address; the one before leads nowhere from then on."""
    secret, person = secrets.token_urlsafe(32), current_user.person_id

    def act(uow: UnitOfWork) -> None:
        uow.session.execute(delete(Address).where(Address.person_id == person, Address.channel == FEED))
        add_address(uow.session, person, FEED, lookup=lookup_of(secret), address="", now=uow.now)

    if not _added(act):
        return _shown(Fresh()), 422
    return _shown(Fresh(feed=url_for("feeds.feed", secret=secret, _external=True)))


@blueprint.post("/notifications/settings/webhook")
@signed_in
def new_webhook() -> str | tuple[str, int]:
    """Let the person's messages go to a system of theirs; the one before gets nothing from then on."""
    url, person, allowed = request.form.get("url", "").strip(), current_user.person_id, composition().settings
    try:
        check(url, allowed.webhook_hosts)
    except AddressForbidden:
        return _shown(Fresh(url=url, url_error=_("Enter an https:// URL that the system operator allows."))), 422
    secret = new_webhook_secret()
    sealed = present_sealer().seal(secret, purpose=SEALED_FOR[Channel.WEBHOOK])

    def act(uow: UnitOfWork) -> None:
        uow.session.execute(delete(Address).where(Address.person_id == person, Address.channel == str(Channel.WEBHOOK)))
        key = lookup_of(f"{person} {url}")
        add_address(uow.session, person, Channel.WEBHOOK, lookup=key, address=url, secret=sealed, now=uow.now)
        choose(uow, person, Channel.WEBHOOK)

    try:
        transact(act)
    except TooManyAddresses:
        return _shown(Fresh(url=url, url_error=_too_many())), 422
    return _shown(Fresh(webhook_secret=secret))


@blueprint.post("/notifications/settings/line")
@signed_in
def new_line_code() -> str | tuple[str, int] | AnyResponse:
    """Give the person a code that they send to the LINE account, by which their LINE is known."""
    if not composition().settings.line_token:
        return _not_set_up()
    code, person = f"{secrets.randbelow(10**8):08}", current_user.person_id

    def act(uow: UnitOfWork) -> None:
        uow.session.execute(delete(Address).where(Address.person_id == person, Address.channel == LINE_CODE))
        add_address(uow.session, person, LINE_CODE, lookup=lookup_of(code), address="", now=uow.now)

    if not _added(act):
        return _shown(Fresh()), 422
    account = composition().settings.line_account
    if not account:
        return _shown(Fresh(line_code=code))
    return _shown(Fresh(line_code=code, line_friend=address_of(account), line_chat=address_of(account, code)))


@blueprint.post("/notifications/settings/push")
@signed_in
def new_browser() -> AnyResponse:
    """Tell this browser, too: what it sent is the address at its push service, with its keys."""
    form, person, settings = request.form, current_user.person_id, composition().settings
    if settings.push_key is None:
        return _not_set_up()
    keys = {name: form.get(name, "")[:LONGEST_KEY] for name in ("p256dh", "auth")}
    try:
        url = check(form.get("endpoint", ""), settings.push_hosts)
    except AddressForbidden:
        abort(422)
    if not all(keys.values()):
        abort(422)
    sealed = present_sealer().seal(json.dumps(keys), purpose=SEALED_FOR[Channel.PUSH])

    def act(uow: UnitOfWork) -> None:
        add_address(
            uow.session, person, Channel.PUSH, lookup=lookup_of(url), address=url, secret=sealed, now=uow.now,
            name=form.get("name", "")[:LONGEST_KEY],
        )  # fmt: skip
        choose(uow, person, Channel.PUSH)

    if _added(act):
        flash(_("Notifications are now enabled in this browser."), "done")
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.post("/notifications/settings/remove")
@signed_in
def remove() -> AnyResponse:
    """Take one of the person's addresses out."""
    chosen = request.form.get("address", "")
    number = int(chosen) if chosen.isascii() and chosen.isdecimal() else 0
    person = current_user.person_id
    if transact(lambda uow: remove_address(uow.session, person, min(number, LARGEST_ID))):
        flash(_("Removed. Nothing more will be sent there."), "done")
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.get("/push-worker.js")
@public
def push_worker() -> Response:
    """Answer the script that shows notices while no page is open; it must come from the top of the site."""
    script = (files("web.notifications") / "push_worker.js").read_text("utf-8")
    return Response(script, content_type="text/javascript; charset=utf-8")


@blueprint.post("/line/events")
@csrf.exempt  # type: ignore[untyped-decorator]  # Flask-WTF has no types
@public
def line_events() -> Response:
    """Hear from LINE who sent a code, and who wants to hear nothing more; each request is signed by LINE."""
    settings = composition().settings
    if not settings.line_secret:
        abort(404)
    if (request.content_length or 0) > LONGEST_EVENTS:
        abort(413)
    body = request.get_data()
    signed = base64.b64encode(hmac.new(settings.line_secret.encode(), body, hashlib.sha256).digest()).decode()
    if not hmac.compare_digest(signed.encode(), request.headers.get("X-Line-Signature", "").encode()):
        abort(403)
    events = _events(body)

    if events:
        replies = transact(lambda uow: [hear(uow, event) for event in events], actor=SYSTEM)
        answer(settings, filter(None, replies))
    return Response(status=200)


def _added(act: Callable[[UnitOfWork], None]) -> bool:
    """Add an address, or say that there is no room for another."""
    try:
        transact(act)
    except TooManyAddresses:
        flash(_too_many(), "due")
        return False
    return True


def _too_many() -> str:
    return str(_("You already have %(count)s addresses. Remove one first.", count=MOST_ADDRESSES))


def _not_set_up() -> AnyResponse:
    flash(_("This channel is not configured."), "due")
    return redirect(url_for("notification_settings.show"), code=303)


def _shown(fresh: Fresh) -> str:
    with reading() as read:
        return settings_page(read, fresh=fresh)


def _events(body: bytes) -> list[dict[str, Any]]:
    try:
        found = json.loads(body).get("events", [])
    except (ValueError, AttributeError):
        abort(400)
    return [event for event in found if isinstance(event, dict)][:MOST_EVENTS] if isinstance(found, list) else []
