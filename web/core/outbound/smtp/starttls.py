"""Encrypts an open connection to a mail server with STARTTLS (RFC 3207)."""

from __future__ import annotations

import smtplib
import ssl
from typing import Final

from saanphaen.web.core.outbound.smtp.reply_codes import MailUnavailable

TLS_NOT_OFFERED: Final = "tls_not_offered"


def require_starttls(smtp: smtplib.SMTP) -> None:
    """Encrypt the connection, and verify the server's certificate.

    Raises:
        MailUnavailable: The server does not offer STARTTLS.
        OSError: The handshake failed, or the certificate is not trusted.
    """
    if not _is_offered(smtp):
        raise MailUnavailable("Expected the mail server to offer STARTTLS, but it does not.", reason=TLS_NOT_OFFERED)
    smtp.starttls(context=ssl.create_default_context())


def try_starttls(smtp: smtplib.SMTP) -> bool:
    """Encrypt the connection if the server offers that, and return whether the connection is still usable.

    Any certificate is accepted, because the alternative is no encryption at all (RFC 7435).
    """
    if not _is_offered(smtp):
        return True
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    try:
        smtp.starttls(context=context)
        smtp.ehlo_or_helo_if_needed()  # With TLS 1.3, a server's refusal arrives only after the handshake.
    except OSError:
        return False
    return True


def _is_offered(smtp: smtplib.SMTP) -> bool:
    smtp.ehlo_or_helo_if_needed()
    return smtp.has_extn("starttls")
