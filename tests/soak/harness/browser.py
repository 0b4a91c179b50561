"""An HTTP client that keeps cookies and the CSRF token, and reports broken connections."""

from __future__ import annotations

import http.client
import re
import secrets
import socket
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from http import HTTPStatus
from http.cookies import SimpleCookie
from urllib.parse import urlencode

from tests.soak.harness.staff import PASSWORD
from tests.support.organization.enrolment import ENROLMENT, SET_UP, enrolment_form

_TOKEN = re.compile(r'name="csrf-token" content="([^"]+)"')
_TASK = re.compile(r'data-task-row="(\d+)"')
_TIMEOUT_SECONDS = 60.0  # seconds for one answer; a server that hangs for longer is at fault
_IDLE = 2.0  # seconds


class LineBroke(Exception):
    """Expected an answer, but the line broke: nobody knows whether the request was carried out."""


@dataclass(frozen=True, slots=True)
class HttpResponse:
    """The status, headers and body of a response."""

    status: int
    headers: Mapping[str, str]
    body: bytes

    @property
    def text(self) -> str:
        """The body as text."""
        return self.body.decode(errors="replace")

    @property
    def location(self) -> str:
        """The Location header, or an empty string."""
        return self.headers.get("location", "")


@dataclass
class Browser:
    """One signed-in person at one installation; one request at a time."""

    port: int
    person: str
    keep_alive: bool = True
    cookies: dict[str, str] = field(default_factory=dict)
    # all browsers of a site, which closes them
    windows: list[Browser] = field(default_factory=list, repr=False)
    _token: str = ""
    _line: http.client.HTTPConnection | None = None
    _used: float = 0.0

    def sign_in(self, password: str = PASSWORD) -> None:
        """Sign in by the form.

        Raises:
            LineBroke: Nobody answers.
            AssertionError: It is refused.
        """
        self.get("/sign-in")
        answer = self.post("/sign-in", {"login": self.person, "password": password})
        assert answer.status == HTTPStatus.SEE_OTHER, (answer.status, answer.text[:2000])
        if answer.location.startswith(ENROLMENT):
            self.post(SET_UP, enrolment_form(self.get(SET_UP).text))
        self.get("/tasks")  # the token of forms belongs to the session

    def window(self) -> Browser:
        """Return a second browser with the same session and its own connection."""
        window = Browser(self.port, self.person, self.keep_alive, dict(self.cookies), self.windows, self._token)
        self.windows.append(window)
        return window

    def get(self, path: str, headers: Mapping[str, str] | None = None) -> HttpResponse:
        """Open a page."""
        answer = self._send("GET", path, None, {"Accept": "text/html", **(headers or {})})
        token_match = _TOKEN.search(answer.text) if answer.status < HTTPStatus.MULTIPLE_CHOICES else None
        if token_match:
            self._token = token_match.group(1)
        return answer

    def post(self, path: str, form: Mapping[str, str | list[str]] | None = None) -> HttpResponse:
        """Send a form with its token."""
        body, headers = self.encoded(form)
        return self._send("POST", path, body, headers)

    def upload(
        self, path: str, files: Mapping[str, bytes], form: Mapping[str, str] | None = None, *, name: str = "files"
    ) -> HttpResponse:
        """Send a form with files."""
        border = secrets.token_hex(16)
        parts = [
            f'--{border}\r\nContent-Disposition: form-data; name="{key}"\r\n\r\n{value}\r\n'.encode()
            for key, value in {"csrf_token": self._token, **(form or {})}.items()
        ]
        parts += [
            f'--{border}\r\nContent-Disposition: form-data; name="{name}"; filename="{file}"\r\n'.encode()
            + b"Content-Type: application/octet-stream\r\n\r\n"
            + content
            + b"\r\n"
            for file, content in files.items()
        ]
        body = b"".join(parts) + f"--{border}--\r\n".encode()
        return self._send("POST", path, body, {"Content-Type": f"multipart/form-data; boundary={border}"})

    def post_and_hang_up(self, path: str, form: Mapping[str, str] | None = None) -> None:
        """Send a complete form, and close the connection before the response arrives."""
        body, headers = self.encoded(form)
        lines = [f"POST {path} HTTP/1.1", f"Host: 127.0.0.1:{self.port}", f"Content-Length: {len(body)}"]
        lines += [f"{name}: {value}" for name, value in {**headers, **self._headers()}.items()]
        with socket.create_connection(("127.0.0.1", self.port), timeout=_TIMEOUT_SECONDS) as line:
            line.sendall("\r\n".join([*lines, "Connection: close", "", ""]).encode() + body)

    def encoded(self, form: Mapping[str, str | list[str]] | None) -> tuple[bytes, dict[str, str]]:
        """Return a form with its token as a browser sends it."""
        body = urlencode({**(form or {}), "csrf_token": self._token}, doseq=True).encode()
        return body, {"Content-Type": "application/x-www-form-urlencoded"}

    def task_ids(self, tab: str) -> list[str]:
        """Return the tasks on the first page of a list; none when the list does not come."""
        answer = self.get(f"/tasks?tab={tab}")
        return _TASK.findall(answer.text) if answer.status == HTTPStatus.OK else []

    def close(self) -> None:
        """Close the connection."""
        if self._line is not None:
            self._line.close()
            self._line = None

    def _headers(self) -> dict[str, str]:
        cookies = "; ".join(f"{name}={value}" for name, value in self.cookies.items())
        return {"Cookie": cookies} if cookies else {}

    def _send(self, method: str, path: str, body: bytes | None, headers: Mapping[str, str]) -> HttpResponse:
        if time.monotonic() - self._used > _IDLE:
            self.close()  # the server closes idle connections
        if self._line is None:
            self._line = http.client.HTTPConnection("127.0.0.1", self.port, timeout=_TIMEOUT_SECONDS)
        try:
            self._line.request(method, path, body, {**headers, **self._headers()})
            response = self._line.getresponse()
            answer = HttpResponse(
                response.status, {name.lower(): value for name, value in response.getheaders()}, response.read()
            )
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise LineBroke(f"{method} {path}: {type(error).__name__}: {error}") from error
        self._used = time.monotonic()
        for line in response.headers.get_all("Set-Cookie", []):
            self.cookies |= {name: morsel.value for name, morsel in SimpleCookie(line).items()}
        if not self.keep_alive or response.will_close:
            self.close()
        return answer
