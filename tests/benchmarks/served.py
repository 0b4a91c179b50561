"""Starts a web server in separate processes on a loopback port, and provides an HTTP client for it."""

from __future__ import annotations

import http.client
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from http import HTTPStatus
from http.cookies import SimpleCookie
from pathlib import Path
from typing import TYPE_CHECKING, Final
from urllib.parse import urlencode

import psutil
from typing_extensions import override

from saanphaen.web.core.config.settings_file import without_installation

if TYPE_CHECKING:
    from werkzeug.test import Client

HOST: Final = "127.0.0.1"
_STARTUP_TIMEOUT: Final = 60.0
_SHUTDOWN_TIMEOUT: Final = 35.0
_BACKLOG: Final = 64
SECRET: Final = "k" * 48  # for a temporary database
_BOUNDARY: Final = "saanphaen-bench"
_FORM_HEADERS: Final = {"Content-Type": "application/x-www-form-urlencoded"}
_SCRIPT_HEADERS: Final = {"Content-Type": f"multipart/form-data; boundary={_BOUNDARY}", "Accept": "application/json"}
_CSRF_TOKEN: Final = re.compile(r'name="csrf-token" content="([^"]*)"')


RawResponse = tuple[int, bytes, str, list[str]]
"""The status, the body, the Location header and the Set-Cookie headers."""


class NotServed(Exception):
    """Expected a response from the server, but got none or an unexpected one."""


@dataclass(frozen=True, slots=True)
class RunningServer:
    """The port and process IDs of a running server."""

    port: int
    pids: tuple[int, ...]

    def cpu(self) -> int:
        """Return the nanoseconds of CPU time that the server's processes have used."""
        return sum(_process_cpu_time(pid) for pid in self.pids)


def _process_cpu_time(pid: int) -> int:
    try:
        return time.clock_gettime_ns((~pid << 3) | 2)  # Linux's CPU clock ID; see clock_getcpuclockid(3)
    except OSError:
        cpu_times = psutil.Process(pid).cpu_times()
        return int((cpu_times.user + cpu_times.system) * 1e9)


@contextmanager
def serve_product(url: str, *, processes: int, threads: int = 8, proxies: int = 0) -> Iterator[RunningServer]:
    """Run `saanphaen serve` on a database."""
    with tempfile.TemporaryDirectory(prefix="saanphaen-bench-") as folder:
        settings = {
            "SAANPHAEN_DATABASE_URL": url,
            "SAANPHAEN_DATA_DIR": folder,
            "SAANPHAEN_SECRET_KEY": SECRET,
            "SAANPHAEN_LOG_LEVEL": "WARNING",
            "SAANPHAEN_TRUSTED_PROXIES": str(proxies),
        }
        command = (
            "saanphaen.web.cli",
            "serve",
            "--workers",
            str(processes),
            "--threads",
            str(threads),
            "--with-parent",
        )
        with serve_module(command, settings, "/healthz", processes=processes) as server:
            yield server


@contextmanager
def serve_module(
    module: Sequence[str], settings: Mapping[str, str], health_path: str, *, processes: int
) -> Iterator[RunningServer]:
    """Run a module that accepts a listening socket through `--socket`, and wait until it responds."""
    with socket.socket() as listener:
        listener.bind((HOST, 0))
        listener.listen(_BACKLOG)
        socket_fd = listener.fileno()
        port = int(listener.getsockname()[1])
        process = subprocess.Popen(
            [sys.executable, "-m", *module, "--socket", str(socket_fd)],
            stdin=subprocess.PIPE,  # closes whenever this process exits, which stops the server
            stdout=subprocess.DEVNULL,  # standard output is for results; the product logs to standard error
            env=without_installation(os.environ) | dict(settings),
            pass_fds=(socket_fd,),
        )
    try:
        _wait_until_healthy(process, port, health_path)
        yield RunningServer(port, _wait_for_workers(process, processes))
    finally:
        process.terminate()
        try:
            process.wait(_SHUTDOWN_TIMEOUT)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
        if process.stdin is not None:
            process.stdin.close()


def _wait_for_workers(process: subprocess.Popen[bytes], expected: int) -> tuple[int, ...]:
    """Wait until all web processes have started, and return their IDs."""
    deadline = time.monotonic() + _STARTUP_TIMEOUT
    while True:
        children = psutil.Process(process.pid).children()
        if len(children) >= expected:
            return tuple(child.pid for child in children)
        if time.monotonic() > deadline:
            raise NotServed(f"Expected {expected} processes that answer, but there are {len(children)}.")
        time.sleep(0.1)


def _wait_until_healthy(process: subprocess.Popen[bytes], port: int, health_path: str) -> None:
    deadline = time.monotonic() + _STARTUP_TIMEOUT
    while time.monotonic() < deadline:
        if process.poll() is not None:
            raise NotServed(f"Expected the server to keep running, but it ended with status {process.returncode}.")
        try:
            with closing(Browser(port)) as browser:
                if browser.get(health_path).status == HTTPStatus.OK:
                    return
        except (OSError, http.client.HTTPException):
            time.sleep(0.1)
    raise NotServed(f"Expected an answer within {_STARTUP_TIMEOUT:.0f} s, but there was none.")


@dataclass(frozen=True, slots=True)
class HttpResponse:
    """A response's status, decoded body and Location header."""

    status: int
    text: str
    location: str


@dataclass(slots=True)
class Browser:
    """An HTTP client with one persistent connection and its cookies."""

    port: int
    cookies: dict[str, str] = field(default_factory=dict)
    token: str = ""  # the CSRF token for forms
    headers: Mapping[str, str] = field(default_factory=dict)  # sent with every request
    _connection: http.client.HTTPConnection | None = None

    def get(self, path: str) -> HttpResponse:
        """Request a page."""
        return self._request("GET", path, None, {})

    def post(self, path: str, fields: Mapping[str, Sequence[str]]) -> HttpResponse:
        """Submit a form with the most recently read CSRF token."""
        return self._request(
            "POST", path, urlencode({"csrf_token": self.token, **fields}, doseq=True).encode(), _FORM_HEADERS
        )

    def post_by_script(self, path: str, fields: Mapping[str, str]) -> HttpResponse:
        """Submit a form as a page's script does, as multipart data and accepting JSON."""
        head = f"--{_BOUNDARY}\r\nContent-Disposition: form-data; name="
        parts = "".join(f'{head}"{name}"\r\n\r\n{text}\r\n' for name, text in fields.items())
        return self._request(
            "POST", path, f"{parts}--{_BOUNDARY}--\r\n".encode(), {**_SCRIPT_HEADERS, "X-CSRFToken": self.token}
        )

    def sign_in(self, login: str, password: str) -> None:
        """Open the sign-in page and submit the credentials.

        Raises:
            NotServed: The sign-in failed.
        """
        self.read_token("/sign-in")
        self.submit_credentials(login, password)

    def submit_credentials(self, login: str, password: str) -> None:
        """Submit the sign-in form, whose token must already have been read, and open the first page.

        Raises:
            NotServed: The sign-in failed.
        """
        response = self.post("/sign-in", {"login": login, "password": password})
        if response.status != HTTPStatus.SEE_OTHER:
            raise NotServed(f"Expected {login!r} to be signed in, but the answer was {response.status}.")
        self.read_token("/")

    def read_token(self, path: str) -> None:
        """Read and store the CSRF token of a page, following redirects."""
        response = self.get(path)
        while response.status in (HTTPStatus.FOUND, HTTPStatus.SEE_OTHER):
            response = self.get(response.location)
        match = _CSRF_TOKEN.search(response.text)
        if match is None:
            raise NotServed(f"Expected a page with a form's token at {path}, but the answer was {response.status}.")
        self.token = match[1]

    def close(self) -> None:
        """Close the connection."""
        if self._connection is not None:
            self._connection.close()
            self._connection = None

    def _request(self, method: str, path: str, body: bytes | None, extra_headers: Mapping[str, str]) -> HttpResponse:
        for attempt in (1, 2):
            try:
                return self._request_once(method, path, body, extra_headers)
            except (http.client.RemoteDisconnected, ConnectionResetError, BrokenPipeError):
                # The server closes idle connections. It has not processed this request, so a retry is safe.
                self.close()
                if attempt == 2:
                    raise
        raise AssertionError("unreachable")

    def _send(self, method: str, path: str, body: bytes | None, headers: Mapping[str, str]) -> RawResponse:
        if self._connection is None:
            self._connection = http.client.HTTPConnection(HOST, self.port, timeout=60)
        self._connection.request(method, path, body, headers)
        response = self._connection.getresponse()
        content = response.read()
        return response.status, content, response.headers.get("Location", ""), response.msg.get_all("Set-Cookie") or []

    def _request_once(
        self, method: str, path: str, body: bytes | None, extra_headers: Mapping[str, str]
    ) -> HttpResponse:
        headers = {"Cookie": "; ".join(f"{name}={value}" for name, value in self.cookies.items())}
        status, content, location, cookies = self._send(
            method, path, body, {**self.headers, **headers, **extra_headers}
        )
        for cookie_header in cookies:
            for name, morsel in SimpleCookie(cookie_header).items():
                self.cookies[name] = morsel.value
        return HttpResponse(status, content.decode("utf-8", "replace"), location)


@dataclass(slots=True)
class InProcessBrowser(Browser):
    """A browser that calls the application in this process, so that the profiler sees the views."""

    client: Client | None = None

    @override
    def _send(self, method: str, path: str, body: bytes | None, headers: Mapping[str, str]) -> RawResponse:
        assert self.client is not None
        response = self.client.open(path, method=method, data=body, headers=dict(headers))
        return (
            response.status_code,
            response.data,
            response.headers.get("Location", ""),
            response.headers.getlist("Set-Cookie"),
        )


@contextmanager
def in_this_process(url: str) -> Iterator[Client]:
    """Create the application on a database, and yield a test client for it."""
    from saanphaen.web import create_app
    from saanphaen.web.core.config.settings import Settings
    from saanphaen.web.core.display.people_directory import OrganizationDirectory
    from saanphaen.web.core.runtime.logs import configure_logging
    from saanphaen.workflows.install import open_engine

    engine = open_engine(url)
    try:
        with tempfile.TemporaryDirectory(prefix="saanphaen-bench-") as folder:
            settings = Settings(database_url=url, data_dir=Path(folder), secret_key=SECRET, log_level="WARNING")
            configure_logging(settings)
            app = create_app(settings, engine=engine, people=OrganizationDirectory())
            yield app.test_client(use_cookies=False)
    finally:
        engine.close()
