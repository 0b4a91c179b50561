"""The demo's replacement for a mail server: it stores each finished email as a file."""

from __future__ import annotations

import hashlib
import tempfile
from collections.abc import Mapping, Sequence
from email.message import EmailMessage
from pathlib import Path

from saanphaen.web.core.demo_clock import DemoClock
from saanphaen.web.core.outbound.smtp.reply_codes import MailRefused


class DemoMailbox:
    """Has the methods of `SmtpConnection`, but opens no connection."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder / "mailbox"
        self._clock = DemoClock(folder)

    def greet(self, _sender: str = "", _receivers: Sequence[str] = ()) -> Mapping[str, MailRefused]:
        """Accept every sender and recipient."""
        return {}

    def submit_email(self, message: EmailMessage) -> Mapping[str, MailRefused]:
        """Store an email, dated by the demo clock. A repeated delivery replaces the first copy."""
        message.replace_header("Date", self._clock.now())
        self._folder.mkdir(parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile(dir=self._folder, delete=False) as file:
            file.write(message.as_bytes())
        name = hashlib.sha256(message["Message-ID"].encode()).hexdigest()
        Path(file.name).replace(self._folder / f"{name}.eml")
        return {}

    def files(self) -> list[Path]:
        """Return the stored emails, newest first."""
        return sorted(self._folder.glob("*.eml"), key=lambda path: (path.stat().st_mtime_ns, path), reverse=True)
