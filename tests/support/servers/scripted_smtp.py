"""An in-process SMTP server on loopback whose reply to each step the test can set.

`letters` holds the accepted emails with their accepted recipients (RFC 5321, 3.3).
"""

from __future__ import annotations

import email
import email.policy
import socketserver
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from email.message import EmailMessage

from typing_extensions import override


@dataclass
class AcceptedEmail:
    """An accepted email and its recipients."""

    message: EmailMessage
    receivers: list[str]


def _say_nothing(_step: str) -> None:
    """Answer at once."""


@dataclass
class ScriptedSmtp:
    """The server's configured replies and the emails that it has accepted.

    `answers` holds replies by step (`greeting`, `MAIL`, `DATA`, `end of data`) or recipient address. Everything else is
    accepted. `before` is called before each reply.
    """

    port: int = 0
    answers: dict[str, str] = field(default_factory=dict)
    before: Callable[[str], None] = _say_nothing
    letters: list[AcceptedEmail] = field(default_factory=list)

    @property
    def url(self) -> str:
        """Its address as a setting."""
        return f"smtp://127.0.0.1:{self.port}"


class _Server(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, clerk: ScriptedSmtp) -> None:
        super().__init__(("127.0.0.1", 0), _SmtpHandler)
        self.clerk = clerk
        clerk.port = int(self.server_address[1])


class _SmtpHandler(socketserver.StreamRequestHandler):
    server: _Server

    @override
    def handle(self) -> None:
        if not self._reply("greeting", "220 post"):
            return
        receivers: list[str] = []
        while line := self.rfile.readline().decode().strip():
            word = line[:4].upper()
            if word == "QUIT":
                self._reply("QUIT", "221 bye")
                return
            if word == "MAIL":
                receivers = []
            if word == "RCPT":
                address = line.partition("<")[2].partition(">")[0]
                if self._reply(address, "250 yes"):
                    receivers.append(address)
                continue
            if word == "DATA" and self._reply("DATA", "354 go on"):
                self._take(receivers)
            elif word != "DATA":
                self._reply(word, "250 yes")

    def _take(self, receivers: list[str]) -> None:
        content = b""
        while (more := self.rfile.readline()) not in {b".\r\n", b""}:
            content += more
        message = email.message_from_bytes(content, policy=email.policy.default)
        assert isinstance(message, EmailMessage)
        if self._reply(
            "end of data", "250 taken", lambda: self.server.clerk.letters.append(AcceptedEmail(message, receivers))
        ):
            return

    def _reply(self, step: str, usual: str, taken: Callable[[], None] = lambda: None) -> bool:
        """Send a step's reply, and return whether it is positive. If so, `taken` is called first."""
        clerk = self.server.clerk
        clerk.before(step)
        answer = clerk.answers.get(step, usual)
        is_yes = answer[0] in "23"
        if is_yes:
            taken()
        self.wfile.write(f"{answer}\r\n".encode())
        return is_yes


@contextmanager
def scripted_smtp_server() -> Iterator[ScriptedSmtp]:
    """Run a mail server until the end of the block."""
    clerk = ScriptedSmtp()
    with _Server(clerk) as server:
        served = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        served.start()
        try:
            yield clerk
        finally:
            server.shutdown()
            served.join()
