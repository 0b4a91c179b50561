"""An SMTP server process that stores emails as files. The recipient's name selects its behaviour.

`python -m tests.support.servers.smtp_server FOLDER [CERTIFICATE USER PASSWORD]` prints its port. `unknown@…` is refused for good,
`full@…` for now, `busy@…` closes the line, `huge@…` is refused after the message, `deaf@…` never hears the answer.
"""

from __future__ import annotations

import asyncio
import signal
import ssl
import sys
from pathlib import Path
from typing import Any

from aiosmtpd.smtp import SMTP, AuthResult, Envelope, LoginPassword, Session

ANSWERS = {"unknown": "550 5.1.1 No such user", "full": "452 4.2.2 Mailbox full", "busy": "421 4.3.2 Closing"}


class StoringHandler:
    """Writes each message into the folder before it says that it was taken."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.count = 0

    async def handle_RCPT(  # noqa: N802 (a name of aiosmtpd)
        self, _server: SMTP, _session: Session, envelope: Envelope, address: str, _options: list[str]
    ) -> str:
        name = address.partition("@")[0]
        if name in ANSWERS:
            return ANSWERS[name]
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server: SMTP, _session: Session, envelope: Envelope) -> str:  # noqa: N802
        name = str(envelope.rcpt_tos[0]).partition("@")[0]
        if name == "huge":
            return "552 5.3.4 Too big"
        self.count += 1
        content = envelope.content if isinstance(envelope.content, bytes) else b""
        (self.folder / f"{self.count:05}.eml").write_bytes(content)
        if name == "deaf" and not (self.folder / "heard").exists():
            (self.folder / "heard").touch()
            assert server.transport is not None
            server.transport.abort()
        return "250 Taken"


async def serve(folder: Path, certificate: str = "", user: str = "", password: str = "") -> None:
    """Serve until the process is told to end."""
    context = None
    if certificate:
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        context.load_cert_chain(certificate)

    def is_known(
        _server: SMTP, _session: Session, _envelope: Envelope, _mechanism: str, credentials: Any
    ) -> AuthResult:
        is_right = credentials == LoginPassword(user.encode(), password.encode())
        return AuthResult(success=is_right, handled=False)  # else nobody answers, and who asks waits in vain

    keeper = StoringHandler(folder)
    loop = asyncio.get_running_loop()

    def line() -> SMTP:
        return SMTP(
            keeper,
            loop=loop,
            tls_context=context,
            require_starttls=context is not None,
            auth_required=bool(user),
            authenticator=is_known if user else None,
        )

    server = await loop.create_server(line, "127.0.0.1", 0)
    sys.stdout.write(f"{server.sockets[0].getsockname()[1]}\n")
    sys.stdout.flush()
    ended = asyncio.Event()
    loop.add_signal_handler(signal.SIGTERM, ended.set)
    await ended.wait()


if __name__ == "__main__":
    asyncio.run(serve(Path(sys.argv[1]), *sys.argv[2:]))
