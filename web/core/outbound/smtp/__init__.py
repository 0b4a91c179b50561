"""Composes standard email messages and sends them over one SMTP connection, never inside a transaction."""

from __future__ import annotations

from saanphaen.web.core.outbound.smtp.connection import MAX_SUBMIT_TIME, SmtpConnection, check, connected, send
from saanphaen.web.core.outbound.smtp.mime_messages import Attachment, compose_email
from saanphaen.web.core.outbound.smtp.oauth import OAuthClient
from saanphaen.web.core.outbound.smtp.reply_codes import MailRefused, MailUnavailable
from saanphaen.web.core.outbound.smtp.servers import SmtpServer, read_address

__all__ = [
    "MAX_SUBMIT_TIME",
    "Attachment",
    "MailRefused",
    "MailUnavailable",
    "OAuthClient",
    "SmtpConnection",
    "SmtpServer",
    "check",
    "compose_email",
    "connected",
    "read_address",
    "send",
]
