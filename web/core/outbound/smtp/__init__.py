"""Composes standard email messages and sends them over one SMTP connection, never inside a transaction."""

from __future__ import annotations

from web.core.outbound.smtp.connection import LONGEST_HAND_IN, Line, check, connected, send
from web.core.outbound.smtp.mime_messages import Attachment, write
from web.core.outbound.smtp.oauth import OAuthClient
from web.core.outbound.smtp.reply_codes import MailRefused, MailUnavailable
from web.core.outbound.smtp.servers import Server, read_address

__all__ = [
    "LONGEST_HAND_IN",
    "Attachment",
    "Line",
    "MailRefused",
    "MailUnavailable",
    "OAuthClient",
    "Server",
    "check",
    "connected",
    "read_address",
    "send",
    "write",
]
