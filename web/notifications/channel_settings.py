"""Manages a person's webhook, LINE account, browser push subscriptions and calendar feed URL.

Each is stored as an `Address`, which is found by a hash (`lookup`). LINE is a messaging service. `OneTimeValues` holds
what the settings page shows only once, such as a new secret. The flash style "due" marks a warning.
"""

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
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.encryption import current_cipher
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.extensions import csrf
from saanphaen.web.core.outbound.http_client import AddressForbidden, check_url
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import public, signed_in
from saanphaen.web.notifications.calendar_feeds import FEED, lookup_hash
from saanphaen.web.notifications.preferences import LINE_CODE, OneTimeValues, settings_page
from saanphaen.web.notifications.settings_forms import (
    AddressRemoval,
    PushSubscription,
    WebhookForm,
    too_many_addresses_message,
)
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.preference_commands import (
    TooManyAddresses,
    add_address,
    clear_channel,
    enable_channel,
    remove_address,
)

MAX_EVENTS: Final = 100
MAX_EVENTS_BYTES: Final = 256 * 1024
blueprint = Blueprint("own_addresses", __name__)
set_access_heading(blueprint, "account")


@blueprint.post("/notifications/settings/feed")
@signed_in
@describe_route(_l("Create your private calendar URL"), expect.ANY_USER)
def new_feed() -> str | tuple[str, int]:
    """Create a new secret URL for the person's calendar feed, and revoke the previous one."""
    secret = secrets.token_urlsafe(32)
    person = current_user.person_id

    def save_address(uow: UnitOfWork) -> None:
        clear_channel(uow.session, person, FEED)
        add_address(uow.session, person, FEED, lookup=lookup_hash(secret), address="", now=uow.now)

    if not _try_add_address(save_address):
        return _render_settings(OneTimeValues()), 422
    return _render_settings(OneTimeValues(feed=url_for("feeds.feed", secret=secret, _external=True)))


@blueprint.post("/notifications/settings/webhook")
@signed_in
@describe_route(_l("Forward your notifications to another system"), expect.ANY_USER.checked)
def new_webhook() -> str | tuple[str, int]:
    """Set the webhook that receives the person's notifications, replacing any previous one."""
    from saanphaen.web.notifications.delivery.http_transports import new_webhook_secret
    from saanphaen.web.notifications.delivery.transports import ENCRYPTION_PURPOSES

    form = WebhookForm()
    person = current_user.person_id
    secret = new_webhook_secret()
    encrypted = current_cipher().seal(secret, purpose=ENCRYPTION_PURPOSES[Channel.WEBHOOK])

    def save_address(uow: UnitOfWork) -> None:
        clear_channel(uow.session, person, Channel.WEBHOOK)
        key = lookup_hash(f"{person} {form.url}")
        add_address(uow.session, person, Channel.WEBHOOK, lookup=key, address=form.url, secret=encrypted, now=uow.now)
        enable_channel(uow, person, Channel.WEBHOOK)

    if not form.submit(save_address):
        with reading() as read:
            return settings_page(read, webhook_form=form), 422
    return _render_settings(OneTimeValues(webhook_secret=secret))


@blueprint.post("/notifications/settings/line")
@signed_in
@describe_route(_l("Connect your LINE account, if configured"), expect.ANY_USER)
def new_line_code() -> str | tuple[str, int] | AnyResponse:
    """Issue a code that the person sends to the installation's LINE account to link their own account."""
    from saanphaen.web.notifications.line_account import line_account_url

    if not composition().settings.line_token:
        return _not_set_up()
    code = f"{secrets.randbelow(10**8):08}"
    person = current_user.person_id

    def save_address(uow: UnitOfWork) -> None:
        clear_channel(uow.session, person, LINE_CODE)
        add_address(uow.session, person, LINE_CODE, lookup=lookup_hash(code), address="", now=uow.now)

    if not _try_add_address(save_address):
        return _render_settings(OneTimeValues()), 422
    account = composition().settings.line_account
    if not account:
        return _render_settings(OneTimeValues(line_code=code))
    return _render_settings(
        OneTimeValues(line_code=code, line_friend=line_account_url(account), line_chat=line_account_url(account, code))
    )


@blueprint.post("/notifications/settings/push")
@signed_in
@describe_route(_l("Enable browser notifications, if configured"), expect.ANY_USER)
def new_browser() -> AnyResponse:
    """Register this browser for web push, with the endpoint and keys of its subscription."""
    from saanphaen.web.notifications.delivery.transports import ENCRYPTION_PURPOSES

    subscription = PushSubscription()
    person = current_user.person_id
    settings = composition().settings
    if settings.push_key is None:
        return _not_set_up()
    keys = {"p256dh": subscription.p256dh, "auth": subscription.auth}
    try:
        url = check_url(subscription.endpoint, settings.push_hosts)
    except AddressForbidden:
        abort(422)
    if not all(keys.values()):
        abort(422)
    encrypted = current_cipher().seal(json.dumps(keys), purpose=ENCRYPTION_PURPOSES[Channel.PUSH])

    def save_address(uow: UnitOfWork) -> None:
        add_address(
            uow.session,
            person,
            Channel.PUSH,
            lookup=lookup_hash(url),
            address=url,
            secret=encrypted,
            now=uow.now,
            name=subscription.name,
        )
        enable_channel(uow, person, Channel.PUSH)

    if _try_add_address(save_address):
        flash(_("Notifications are now enabled in this browser."), "done")
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.post("/notifications/settings/remove")
@signed_in
@describe_route(_l("Remove one of your addresses"), expect.ANY_USER)
def remove() -> AnyResponse:
    """Remove one of the person's addresses."""
    address_id = AddressRemoval().address
    person = current_user.person_id
    is_removed = is_valid_id(address_id) and transact(lambda uow: remove_address(uow.session, person, address_id))
    confirm_outcome(is_removed, _("Removed. Nothing more will be sent there."))
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.get("/push-worker.js")
@public
@describe_route(_l("Browser notification script"), expect.ANYONE, heading="everybody")
def push_worker() -> Response:
    """Serve the service worker that shows notifications while no page is open. It must be at the site's root."""
    script = (files("saanphaen.web.notifications") / "push_worker.js").read_text("utf-8")
    return Response(script, content_type="text/javascript; charset=utf-8")


@blueprint.post("/line/events")
@csrf.exempt  # type: ignore[untyped-decorator]  # Flask-WTF has no types
@public
@describe_route(_l("Signed LINE webhook, if configured"), expect.NO_PUBLIC_SAMPLE_RECORD, heading="everybody")
def line_events() -> Response:
    """Receive LINE's signed webhook events for users who sent a code or unfollowed the account."""
    from saanphaen.web.notifications.line_account import handle_line_event, send_replies

    settings = composition().settings
    if not settings.line_secret:
        abort(404)
    if (request.content_length or 0) > MAX_EVENTS_BYTES:
        abort(413)
    body = request.get_data()
    signature = base64.b64encode(hmac.new(settings.line_secret.encode(), body, hashlib.sha256).digest()).decode()
    if not hmac.compare_digest(signature.encode(), request.headers.get("X-Line-Signature", "").encode()):
        abort(403)
    events = _parse_events(body)

    if events:
        replies = transact(lambda uow: [handle_line_event(uow, event) for event in events], actor=SYSTEM)
        send_replies(settings, filter(None, replies))
    return Response(status=200)


def _try_add_address(save_address: Callable[[UnitOfWork], None]) -> bool:
    """Add an address and return True, or flash a message and return False if the limit is reached."""
    try:
        transact(save_address)
    except TooManyAddresses:
        flash(too_many_addresses_message(), "due")
        return False
    return True


def _not_set_up() -> AnyResponse:
    flash(_("This channel is not configured."), "due")
    return redirect(url_for("notification_settings.show"), code=303)


def _render_settings(fresh: OneTimeValues) -> str:
    with reading() as read:
        return settings_page(read, one_time_values=fresh)


def _parse_events(body: bytes) -> list[dict[str, Any]]:
    try:
        events = json.loads(body).get("events", [])
    except (ValueError, AttributeError):
        abort(400)
    return [event for event in events if isinstance(event, dict)][:MAX_EVENTS] if isinstance(events, list) else []
