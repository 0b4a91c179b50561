"""Builds links to the installation's LINE account, handles its incoming events and replies to users."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Final
from urllib.parse import quote

import structlog
from flask_babel import force_locale
from flask_babel import gettext as _
from sqlalchemy import delete, select

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.notifications.calendar_feeds import lookup_hash
from saanphaen.web.notifications.delivery.line_api import LineApi, LineError
from saanphaen.web.notifications.preferences import LINE_CODE, LINE_CODE_LIFETIME
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.models import Address
from saanphaen.workflows.notifications.preference_commands import add_address, enable_channel, get_preferences

log = structlog.get_logger(__name__)
_LINK_CODE: Final = re.compile(r"\d{8}")


@dataclass(frozen=True, slots=True)
class LineChatReply:
    """A reply to a LINE user. The token is valid for one reply to their message."""

    token: str
    text: str


def handle_line_event(uow: UnitOfWork, event: dict[str, Any]) -> LineChatReply | None:
    """Link a user who has sent a code, or unlink a user who has unfollowed the account."""
    source = event.get("source")
    message = event.get("message")
    user = source.get("userId") if isinstance(source, dict) else None
    if not isinstance(user, str) or not user:
        return None
    if event.get("type") == "unfollow":
        statement = delete(Address).where(Address.channel == str(Channel.LINE), Address.lookup == lookup_hash(user))
        uow.session.execute(statement)
    text = message.get("text") if isinstance(message, dict) else None
    if event.get("type") != "message" or not isinstance(text, str) or not _LINK_CODE.fullmatch(text.strip()):
        return None
    token = event.get("replyToken")
    reply_text = _connect(uow, user, text.strip())
    return LineChatReply(token, reply_text) if isinstance(token, str) and token else None


def send_replies(settings: Settings, replies: Iterable[LineChatReply]) -> None:
    """Send replies in LINE. A failed reply is only logged and undoes nothing."""
    for reply in replies:
        try:
            LineApi(settings).reply(reply.token, reply.text)
        except LineError as error:
            log.warning("line_not_answered", kind=error.kind)


def line_account_url(account: str, text: str = "") -> str:
    """Return the URL that opens the account in the LINE app, optionally with a text ready to send."""
    quoted_account = quote(account, safe="")
    return (
        f"https://line.me/R/oaMessage/{quoted_account}/?{quote(text)}"
        if text
        else f"https://line.me/R/ti/p/{quoted_account}"
    )


def _connect(uow: UnitOfWork, user: str, text: str) -> str:
    """Link a LINE user to the person who was issued the code, and return the reply text."""
    query = select(Address).where(Address.channel == LINE_CODE, Address.lookup == lookup_hash(text))
    code = uow.session.scalar(query)
    if code is None or uow.now - code.created_at > LINE_CODE_LIFETIME:
        with force_locale("th"):
            return str(_("This code is invalid or has expired. Get a new one on the page “Notification settings”."))
    person = code.person_id
    uow.session.execute(
        delete(Address).where(Address.person_id == person, Address.channel.in_([LINE_CODE, str(Channel.LINE)]))
    )
    add_address(uow.session, person, Channel.LINE, lookup=lookup_hash(user), address=user, now=uow.now)
    enable_channel(uow, person, Channel.LINE)
    with force_locale(get_preferences(uow.session, person).language):
        return str(_("Your LINE account is connected. You will now receive notifications here."))
