"""Connects to a mail server. Timeouts follow RFC 5321 (4.5.3.2), as shorter ones cause duplicate emails.

The client waits up to five minutes for each reply, and ten minutes for the server to accept a message.
"""

from __future__ import annotations

import base64
import datetime as dt
import smtplib
import socket
import ssl
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from email.message import EmailMessage
from typing import TYPE_CHECKING, Final

from typing_extensions import override

from saanphaen.web.core.outbound.certificates import CERTIFICATE_REJECTED, certificate_problem
from saanphaen.web.core.outbound.host_resolution import resolve_host
from saanphaen.web.core.outbound.smtp.demo_mailbox import DemoMailbox
from saanphaen.web.core.outbound.smtp.mime_messages import Attachment, compose_email, envelope_address
from saanphaen.web.core.outbound.smtp.oauth import cached_token, new_token
from saanphaen.web.core.outbound.smtp.reply_codes import (
    MailRefused,
    MailUnavailable,
    message_error,
    recipient_error,
    sender_error,
    token_error,
)
from saanphaen.web.core.outbound.smtp.servers import SmtpServer
from saanphaen.web.core.outbound.smtp.starttls import require_starttls, try_starttls

if TYPE_CHECKING:
    from _typeshed import ReadableBuffer

_CONNECT_TIMEOUT: Final = 15.0  # seconds, for each address of the host
_REPLY_TIMEOUT: Final = 300.0
_DATA_TIMEOUT: Final = 600.0  # the server may scan the email before it confirms receipt
_CHECK_TIMEOUT: Final = 30.0  # shorter, because a person is waiting for the result
_MAX_COMMAND_BYTES: Final = 512  # bytes, with the line ending
_SIGNED_IN: Final = 235
_ACCEPTED: Final = 250
_CHALLENGE: Final = 334
_REFUSED: Final = 500  # lower error codes are temporary

MAX_SUBMIT_TIME: Final = dt.timedelta(seconds=3 * _REPLY_TIMEOUT + 2 * _DATA_TIMEOUT)
"""The longest time that submitting one email to one recipient can take."""


class SmtpConnection:
    """A signed-in connection to a mail server for any number of emails. It reconnects when the server ends it."""

    def __init__(self, server: SmtpServer, timeout: float) -> None:
        self._server = server
        self._timeout = timeout
        self._smtp: _SmtpClient | None = None

    def open(self) -> _SmtpClient:
        """Connect and sign in, unless that is done.

        Raises:
            MailUnavailable: The server does not respond, or responds with an error.
        """
        if self._smtp is None:
            try:
                self._smtp = _connect_and_sign_in(self._server, self._timeout)
            except (OSError, UnicodeError) as error:  # SMTP errors are kinds of OSError
                raise _unavailable(self._server, error) from error
        return self._smtp

    def quit(self) -> None:
        """Take leave of the server. Everything is submitted by then, so a failure is harmless."""
        if self._smtp is not None:
            with suppress(OSError):
                self._smtp.quit()

    def close(self) -> None:
        """Drop the connection."""
        if self._smtp is not None:
            self._smtp.close()
            self._smtp = None

    def greet(self, sender: str = "", receivers: Sequence[str] = ()) -> Mapping[str, MailRefused]:
        """Test the connection without sending an email, and return the recipients that are invalid or rejected.

        Raises:
            MailRefused: The sender is not an address.
            MailUnavailable: The server does not accept this sender.
        """
        smtp = self.open()
        invalid = invalid_addresses(receivers)
        try:
            smtp.noop()
            if not sender:
                return {}
            code, text = smtp.mail(envelope_address(sender))
            if code != _ACCEPTED:
                raise sender_error(code, text)
            replies = {address: smtp.rcpt(envelope_address(address)) for address in receivers if address not in invalid}
            smtp.rset()
        except OSError as error:
            raise _unavailable(self._server, error) from error
        return {**invalid, **_refusals({address: reply for address, reply in replies.items() if reply[0] >= _REFUSED})}

    def submit_email(self, message: EmailMessage) -> Mapping[str, MailRefused]:
        """Submit an email. The server has then accepted it, except for the recipients that are returned.

        Servers limit the emails on one connection, and close an idle one. So if a used connection fails before the
        content is sent, the email is submitted once more on a new one.

        Raises:
            MailRefused: The server rejects this email for all recipients.
            MailUnavailable: The server accepts no email at present. If `may_have_arrived` is set, it may have accepted
                this one.
        """
        smtp = self.open()
        is_used = smtp.is_used
        smtp.is_used = True
        smtp.has_sent_content = False
        try:
            return self._submit(smtp, message)
        except MailRefused:
            if smtp.sock is None:
                self.close()
            raise
        except MailUnavailable:
            self.close()
            if not is_used or smtp.has_sent_content:
                raise
        except Exception:
            self.close()  # The server may be waiting for the rest of this email.
            raise
        return self.submit_email(message)

    def _submit(self, smtp: _SmtpClient, message: EmailMessage) -> Mapping[str, MailRefused]:
        try:
            refused = smtp.send_message(message)
        except smtplib.SMTPRecipientsRefused as error:
            raise _overall_error([recipient_error(*answer) for answer in error.recipients.values()]) from error
        except smtplib.SMTPSenderRefused as error:
            raise sender_error(error.smtp_code, _bytes(error.smtp_error)) from error
        except smtplib.SMTPDataError as error:
            with suppress(OSError):  # After a refused DATA command, smtplib leaves the transaction open.
                smtp.rset()
            raise message_error(error.smtp_code, _bytes(error.smtp_error)) from error
        except OSError as error:
            unavailable = _unavailable(self._server, error, over_letter=True)
            unavailable.may_have_arrived = smtp.has_sent_content
            raise unavailable from error
        return _refusals(refused)


@contextmanager
def connected(
    server: SmtpServer, *, timeout: float = _REPLY_TIMEOUT, on_first_use: bool = False
) -> Iterator[SmtpConnection | DemoMailbox]:
    """Open a connection to a mail server, now or `on_first_use`, and sign in if a user is configured.

    Raises:
        MailUnavailable: The server does not respond, or responds with an error.
    """
    if server.demo_dir is not None:
        yield DemoMailbox(server.demo_dir)
        return
    with closing(SmtpConnection(server, timeout)) as connection:
        if not on_first_use:
            connection.open()
        yield connection
        connection.quit()


def check(server: SmtpServer, sender: str = "", receivers: Sequence[str] = ()) -> Mapping[str, MailRefused]:
    """Check that the server responds, accepts any configured credentials and accepts email from a sender.

    Return the recipients that the server rejects.

    Raises:
        MailUnavailable: The server cannot be reached, or rejects the credentials or the sender.
    """
    with connected(server, timeout=_CHECK_TIMEOUT) as connection:
        return connection.greet(sender, receivers)


def send(
    server: SmtpServer,
    *,
    sender: str,
    receivers: Sequence[str],
    subject: str,
    text: str,
    attachments: Sequence[Attachment] = (),
) -> Mapping[str, MailRefused]:
    """Send an email on a connection of its own, and return the recipients that are invalid or rejected.

    Raises:
        MailUnavailable: The server accepted the email for no recipient.
    """
    invalid = invalid_addresses(receivers)
    usable = [receiver for receiver in receivers if receiver not in invalid] or receivers
    try:
        message = compose_email(sender=sender, receivers=usable, subject=subject, text=text, attachments=attachments)
        with connected(server) as connection:
            return {**invalid, **connection.submit_email(message)}
    except MailRefused as error:
        raise MailUnavailable(
            f"Expected {server.host} to accept a message, but it says {error.answer or 'no'} ({error.code}).",
            reason=error.code,
            over_letter=True,
            answer=error.answer,
        ) from error


class _SmtpClient(smtplib.SMTP):
    """An SMTP client that connects to one IP address of a server and uses the timeouts of RFC 5321."""

    def __init__(self, server: SmtpServer, address: tuple[str, int], timeout: float) -> None:
        self._server = server
        self.address = address
        self._reply_timeout = timeout
        self.is_used = False
        self.has_sent_content = False  # of the current email
        super().__init__(server.host, server.port, timeout=timeout)

    def _get_socket(self, _host: str, _port: int, timeout: float) -> socket.socket:
        sock = socket.create_connection(self.address, min(timeout, _CONNECT_TIMEOUT))
        sock.settimeout(timeout)
        if self._server.scheme == "smtps":
            return ssl.create_default_context().wrap_socket(sock, server_hostname=self._server.host)
        return sock

    @override
    def send(self, s: ReadableBuffer | str) -> None:
        if self.sock is not None:  # commands are sent as text, and the email as bytes
            self.sock.settimeout(self._reply_timeout if isinstance(s, str) else _DATA_TIMEOUT)
        self.has_sent_content |= not isinstance(s, str)
        super().send(s)


def _connect_and_sign_in(server: SmtpServer, timeout: float) -> _SmtpClient:
    """Connect and sign in. A cached token may have been revoked, so a rejected one is replaced once."""
    if server.oauth is None:
        return _open(server, timeout)
    if token := cached_token(server.oauth):
        try:
            return _open(server, timeout, token)
        except MailUnavailable as error:
            if error.reason != "oauth_rejected":
                raise
    return _open(server, timeout, new_token(server.oauth))


def _open(server: SmtpServer, timeout: float, token: str = "") -> _SmtpClient:
    with ExitStack() as on_failure:
        smtp = _dial(server, timeout)
        on_failure.callback(smtp.close)
        if server.needs_verified_starttls(smtp.address[0]):
            require_starttls(smtp)
        elif server.scheme == "smtp" and not try_starttls(smtp):
            smtp.close()  # A failed handshake leaves the connection unusable.
            smtp = _SmtpClient(server, smtp.address, timeout)
            on_failure.callback(smtp.close)
        smtp.ehlo_or_helo_if_needed()
        if token:
            _xoauth2(smtp, server.user, token)
        elif not (server.user + server.password).isascii():
            _sign_in_with_utf8(smtp, server.user, server.password)
        elif server.user:
            smtp.login(server.user, server.password)
        on_failure.pop_all()
    return smtp


def _sign_in_with_utf8(smtp: smtplib.SMTP, user: str, password: str) -> None:
    """Send the credentials as UTF-8 (RFC 4616, 2), because smtplib can send only ASCII."""
    has_plain = "PLAIN" in smtp.esmtp_features.get("auth", "").upper().split()
    code, text = smtp.docmd("AUTH", "PLAIN" if has_plain else "LOGIN")
    for response in [f"\0{user}\0{password}"] if has_plain else [user, password]:
        if code == _CHALLENGE:
            code, text = smtp.docmd(base64.b64encode(response.encode(errors="surrogateescape")).decode())
    if code != _SIGNED_IN:
        raise smtplib.SMTPAuthenticationError(code, text)


def _xoauth2(smtp: smtplib.SMTP, user: str, token: str) -> None:
    if "XOAUTH2" not in smtp.esmtp_features.get("auth", "").upper().split():
        raise MailUnavailable("Expected the mail server to offer XOAUTH2, but it does not.", reason="oauth_not_offered")
    credentials = base64.b64encode(f"user={user}\x01auth=Bearer {token}\x01\x01".encode()).decode()
    if len(f"AUTH XOAUTH2 {credentials}\r\n") <= _MAX_COMMAND_BYTES:
        code, text = smtp.docmd("AUTH", f"XOAUTH2 {credentials}")
    else:  # a long token needs a line of its own (RFC 4954, section 4)
        code, text = smtp.docmd("AUTH", "XOAUTH2")
        if code == _CHALLENGE:
            code, text = smtp.docmd(credentials)
    if code == _CHALLENGE:  # Google describes the error here, and sends the final reply after an empty line
        code, text = smtp.docmd("")
    if code != _SIGNED_IN:
        raise token_error(code, text)


def _dial(server: SmtpServer, timeout: float) -> _SmtpClient:
    """Try every address of the host in order, until one greets (RFC 5321, 5.1)."""
    errors: list[OSError] = []
    for address in resolve_host(server.host, server.port):
        try:
            return _SmtpClient(server, address, timeout)
        except OSError as error:
            errors.append(error)
    raise next(filter(certificate_problem, errors), errors[-1])


def invalid_addresses(receivers: Sequence[str]) -> Mapping[str, MailRefused]:
    """Return the addresses that no header can carry."""
    invalid = {}
    for receiver in receivers:
        try:
            envelope_address(receiver)
        except MailRefused as refusal:
            invalid[receiver] = refusal
    return invalid


def _refusals(replies: Mapping[str, tuple[int, bytes]]) -> Mapping[str, MailRefused]:
    answers = {receiver: recipient_error(*answer) for receiver, answer in replies.items()}
    return {receiver: answer for receiver, answer in answers.items() if isinstance(answer, MailRefused)}


def _overall_error(errors: Sequence[MailRefused | MailUnavailable]) -> MailRefused | MailUnavailable:
    """Choose the error for an email that no recipient accepted. It is final only if all errors are final."""
    return next((error for error in errors if not isinstance(error, MailRefused) or not error.final), errors[0])


def _bytes(text: bytes | str) -> bytes:
    return text if isinstance(text, bytes) else text.encode()


def _unavailable(server: SmtpServer, error: Exception, *, over_letter: bool = False) -> MailUnavailable:
    """Wrap a connection error. `over_letter` means that it occurred while an email was being sent."""
    # The server's reply is left out, because it may repeat an address or a password.
    message = f"Expected the mail server {server.host}:{server.port} to take mail, but: {type(error).__name__}."
    if problem := certificate_problem(error):
        return MailUnavailable(message, reason=CERTIFICATE_REJECTED, answer=f"{server.host}: {problem}")
    reason = "no_access" if isinstance(error, smtplib.SMTPAuthenticationError) else "no_server"
    return MailUnavailable(message, reason=reason, over_letter=over_letter)
