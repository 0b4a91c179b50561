"""Writes letters as the standards want them: Thai in encoded words and base64, so that every server passes them on."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from email.header import Header
from email.headerregistry import Address
from email.message import EmailMessage
from email.policy import EmailPolicy
from email.utils import make_msgid
from typing import Final

from typing_extensions import override

from engine import SystemClock
from web.core.outbound.smtp.reply_codes import MailRefused


@dataclass(frozen=True, slots=True)
class Attachment:
    """A file that goes with a message."""

    name: str
    content: bytes


class _Letter(EmailPolicy):
    """Writes a Thai subject so that each of its spaces arrives: the library loses some between two encoded words."""

    @override
    def fold(self, name: str, value: str) -> str:
        if name.lower() != "subject" or value.isascii():
            return str(super().fold(name, value))
        words = Header(str(value), "utf-8", header_name=name).encode(linesep=self.linesep)
        return f"{name}: {words}{self.linesep}"

    @override
    def fold_binary(self, name: str, value: str) -> bytes:
        return self.fold(name, value).encode("ascii", "surrogateescape")


_LETTER: Final = _Letter(linesep="\r\n")


def write(
    *,
    sender: str,
    receivers: Sequence[str],
    subject: str,
    text: str,
    html: str = "",
    name: str = "",
    message_id: str = "",
    headers: Mapping[str, str] | None = None,
    attachments: Sequence[Attachment] = (),
) -> EmailMessage:
    """Return a message.

    Args:
        sender: The address from which it comes.
        receivers: The addresses to which it goes.
        subject: One line.
        text: The message.
        html: The same, for programs that show it.
        name: Who sends it, in words.
        message_id: Without brackets; one of its own, unless given.
        headers: Others.
        attachments: Files.

    Raises:
        MailRefused: An address is none.
    """
    message = EmailMessage(policy=_LETTER)
    try:
        message["From"] = Address(name, addr_spec=_plain(sender))
        message["To"] = [Address(addr_spec=_plain(receiver)) for receiver in receivers]
    except (ValueError, IndexError) as error:  # the library's parser meets some that are none with either
        raise MailRefused("no_address", final=True) from error
    message["Date"] = SystemClock().now()
    message["Subject"] = " ".join(subject.split())
    domain = _plain(sender).rpartition("@")[2]
    message["Message-ID"] = f"<{message_id}@{domain}>" if message_id else make_msgid(domain=domain)
    for header, value in (headers or {}).items():
        message[header] = value
    message.set_content(text, cte="base64")
    if html:
        message.add_alternative(html, subtype="html", cte="base64")
    for attached in attachments:
        message.add_attachment(attached.content, maintype="text", subtype="plain", filename=attached.name)
    return message


def _plain(address: str) -> str:
    """Return an address whose domain every server can read: `a@สานแผน.ไทย` as `a@xn--…`."""
    local, at, domain = address.strip().rpartition("@")
    try:
        return f"{local}{at}{domain.encode('idna').decode('ascii')}"
    except UnicodeError:
        return address
