"""`saanphaen serve` stays responsive while other clients are slow, idle or not speaking HTTP."""

from __future__ import annotations

import json
import re
import resource
import select
import signal
import socket
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from sqlalchemy import text

from saanphaen.engine import head_revision
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.http.assets import DIST
from saanphaen.web.core.http.request_limits import MAX_ORDINARY_BYTES
from saanphaen.workflows.install import open_engine
from tests.soak.harness.browser import Browser
from tests.soak.harness.site import Site, wait_for
from tests.soak.harness.staff import PLANNERS, hire

TIMEOUT = 20.0  # seconds; whoever was kept out by the callers below waited for longer, or for ever
MANY = 30  # callers; the pages have four threads
LISTENED_TO = 64  # MB; a form may bring four, and the system keeps some
HOUSEFUL = 1_100  # lines; a process takes a thousand
FORM = b"POST /sign-in HTTP/1.1\r\nHost: x\r\nContent-Type: application/x-www-form-urlencoded\r\n"


@pytest.fixture(scope="module")
def served(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    home = tmp_path_factory.mktemp("site")
    with Site(f"sqlite:///{home / 'saanphaen.db'}", home, web=1) as site:
        site.environment["SAANPHAEN_LOG_LEVEL"] = "INFO"
        with closing(open_engine(site.url, migrate=True)) as engine:
            hire(engine)
        yield site


@pytest.fixture
def site(served: Site, warm_starts: None) -> Site:
    """One for all tests; the first starts it."""
    if not (served.home / "serve.log").exists():
        served.serve()
        served.wait_until_it_answers()
    return served


def call(site: Site, said: bytes) -> socket.socket:
    line = socket.create_connection(("127.0.0.1", site.port), timeout=TIMEOUT)
    line.sendall(said)
    return line


def answer(site: Site, said: bytes) -> bytes:
    with call(site, said) as line:
        return b"".join(iter(lambda: line.recv(65536), b""))


@pytest.mark.parametrize(
    "said",
    [
        pytest.param(b"", id="says nothing"),
        pytest.param(b"GET / HTTP/1.1\r\nHost: x\r\n", id="half a head"),
        pytest.param(FORM + b"Content-Length: 100\r\n\r\nlogin=", id="half a form"),
        pytest.param(FORM + b"Content-Length: 3000000\r\n\r\nlogin=", id="little of much"),
        pytest.param(FORM + b"Content-Length: 900000\r\n\r\nlogin=" + b"a" * 70_000, id="much of more"),
        pytest.param(FORM + b"Transfer-Encoding: chunked\r\n\r\n9\r\nlogin=", id="half a chunk"),
        pytest.param(FORM + b"Expect: 100-continue\r\nContent-Length: 9\r\n\r\n", id="asks first"),
        pytest.param(b"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\nGET /", id="half of a second request"),
        pytest.param(b"GET /static/mark.svg HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", id="does not leave"),
    ],
)
def test_callers_that_do_nothing_keep_nobody_out(site: Site, said: bytes) -> None:
    with ExitStack() as lines:
        for _ in range(MANY):
            lines.enter_context(call(site, said))

        found = answer(site, b"GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")

    assert found.startswith(b"HTTP/1.1 200 ")


def test_callers_that_do_not_take_their_answers_keep_nobody_out(site: Site) -> None:
    largest = max(DIST.rglob("*.js"), key=lambda file: file.stat().st_size)
    with ExitStack() as lines:
        for _ in range(MANY):
            line = lines.enter_context(socket.socket())
            line.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
            line.connect(("127.0.0.1", site.port))
            line.sendall(b"GET /static/dist/%s HTTP/1.1\r\nHost: x\r\n\r\n" % largest.name.encode())

        found = answer(site, b"GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")

    assert found.startswith(b"HTTP/1.1 200 ")


@pytest.fixture
def many_files() -> Iterator[None]:
    """Let this process open more lines than a process of the pages takes."""
    before = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (before[1], before[1]))
    yield
    resource.setrlimit(resource.RLIMIT_NOFILE, before)


@pytest.mark.usefixtures("many_files")
def test_who_says_nothing_makes_room_when_the_house_is_full(site: Site) -> None:
    with ExitStack() as lines:
        for _ in range(HOUSEFUL):
            lines.enter_context(call(site, b""))

        found = answer(site, b"GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")

    assert found.startswith(b"HTTP/1.1 200 ")


def test_after_a_long_form_that_is_refused_the_same_line_takes_the_next_request(site: Site) -> None:
    with call(site, b"POST /nowhere HTTP/1.1\r\nHost: x\r\nContent-Length: 200000\r\n\r\n" + b"a" * 200_000) as line:
        head, _, body = line.recv(65536).partition(b"\r\n\r\n")
        length = int(head.lower().partition(b"content-length: ")[2].partition(b"\r\n")[0])
        while len(body) < length:
            body += line.recv(65536)
        line.sendall(b"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n")

        assert line.recv(12) == b"HTTP/1.1 200"


def test_who_sends_without_end_to_nowhere_is_not_listened_to(site: Site) -> None:
    with call(site, b"POST /nowhere HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n") as line:
        for _ in range(LISTENED_TO):
            line.sendall(b"100000\r\n" + b"a" * 0x100000 + b"\r\n")
            while select.select([line], [], [], 0)[0]:
                if not line.recv(65536):
                    return
    pytest.fail("the server still takes what nobody reads")


def test_who_brings_too_much_is_told_so_by_a_page_at_once_and_nothing_of_it_is_a_request(site: Site) -> None:
    much = b"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n" * 300_000
    head = FORM + b"Content-Length: %d\r\n\r\n" % len(much)

    for said in (head, head + much):
        found = answer(site, said)

        assert re.findall(rb"HTTP/1.1 (\d+)", found) == [b"413"]
        assert b'<html lang="th"' in found


def test_only_who_has_signed_in_may_bring_much(site: Site) -> None:
    [planner] = site.signed_in(PLANNERS[0])
    stranger = Browser(site.port, "nobody", keep_alive=False)
    stranger.get("/sign-in")
    [(name, signed)] = planner.cookies.items()

    def told(cookie: str, length: int) -> bytes:
        asked = f"Cookie: {name}={cookie}\r\nExpect: 100-continue\r\nContent-Length: {length}\r\n\r\n"
        with call(site, FORM + asked.encode()) as line:
            return line.recv(12)[-3:]

    limit = Settings().upload_limit
    assert [told(signed, limit), told(signed, limit + 1)] == [b"100", b"413"]
    for other in (stranger.cookies[name], signed[:-5]):
        assert [told(other, MAX_ORDINARY_BYTES), told(other, MAX_ORDINARY_BYTES + 1)] == [b"100", b"413"]


def test_what_is_typed_before_and_after_too_large_a_file_comes_back(site: Site) -> None:
    [planner] = site.signed_in(PLANNERS[0])
    [(name, signed)] = planner.cookies.items()
    part = '--b\r\nContent-Disposition: form-data; name="{}"{}\r\n\r\n'.format
    before = part("first", "") + "ข้อความก่อนไฟล์\r\n" + part("file", '; filename="ใหญ่.pdf"')
    after = "\r\n" + part("last", "") + "ข้อความหลังไฟล์\r\n--b--\r\n"
    body = before.encode() + b"0\xff" * (Settings().upload_limit // 2) + after.encode()
    head = f"POST /tasks/1/complete HTTP/1.1\r\nHost: x\r\nReferer: http://x/tasks\r\nCookie: {name}={signed}\r\n"
    head += f"Content-Type: multipart/form-data; boundary=b\r\nContent-Length: {len(body)}\r\n\r\n"

    found = answer(site, head.encode() + body).decode()

    assert found.startswith("HTTP/1.1 413")
    assert ("ข้อความก่อนไฟล์\n\nข้อความหลังไฟล์" in found, "ใหญ่.pdf" in found) == (True, True)
    assert "data-lacks-text" not in found


def test_the_headers_of_a_proxy_reach_the_pages(site: Site) -> None:
    asked = b" HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"

    assert answer(site, b"GET /metrics" + asked + b"\r\n").startswith(b"HTTP/1.1 200 ")
    assert answer(site, b"GET /metrics" + asked + b"X-Forwarded-For: 10.0.0.7\r\n\r\n").startswith(b"HTTP/1.1 40")
    assert b"Set-Cookie: __Host-" in answer(site, b"GET /sign-in" + asked + b"X-Forwarded-Proto: https\r\n\r\n")


def test_sighup_replaces_the_processes_and_who_is_in_the_midst_of_a_request_is_answered(site: Site) -> None:
    [before] = site.web_processes()
    with call(site, b"GET /healthz HTTP/1.1\r\nHost: x\r\n") as line:
        assert site.answers()  # whoever called before has been let in
        site.server.send_signal(signal.SIGHUP)
        wait_for(lambda: all(one.status != "LISTEN" for one in before.net_connections()), "its door to close")
        line.sendall(b"\r\n")
        found = line.recv(65536)

    assert found.startswith(b"HTTP/1.1 200 ")
    assert b"\r\nConnection: close\r\n" in found
    assert site.answers()
    assert site.log().count('"web_processes_replaced"') == 1
    before.wait(TIMEOUT)  # The tests that follow expect one process.


@pytest.mark.usefixtures("warm_starts")
@pytest.mark.parametrize("cause", ["reload", "crash"])
def test_a_replaced_process_refuses_a_schema_that_has_changed(database_url: str, tmp_path: Path, cause: str) -> None:
    with closing(open_engine(database_url)) as engine, Site(database_url, tmp_path, web=1) as site:
        site.serve()
        site.wait_until_it_answers()
        with engine.unit_of_work() as uow:
            uow.session.execute(text("UPDATE alembic_version SET version_num = '29990101_0000'"))
        try:
            if cause == "reload":
                site.server.send_signal(signal.SIGHUP)
            else:
                site.web_processes()[0].kill()

            assert site.server.wait(TIMEOUT) == 1
        finally:
            with engine.unit_of_work() as uow:
                uow.session.execute(text("UPDATE alembic_version SET version_num = :head"), {"head": head_revision()})
    assert re.search(r'"schema_changed".*29990101_0000|29990101_0000.*"schema_changed"', site.log())


def test_a_request_that_comes_in_pieces_is_answered_as_a_whole(site: Site) -> None:
    with call(site, b"") as line:
        for piece in (b"GET /healthz HT", b"TP/1.1\r\nHost: x\r\nContent-Le", b"ngth: 4\r\n\r\n", b"ab", b"cd"):
            line.sendall(piece)
        assert line.recv(12) == b"HTTP/1.1 200"


def test_requests_that_come_together_are_all_answered(site: Site) -> None:
    asked = b"GET /healthz HTTP/1.1\r\nHost: x\r\n"

    found = answer(site, (asked + b"\r\n") * 2 + asked + b"Connection: close\r\n\r\n")

    assert found.count(b"HTTP/1.1 200 OK") == 3


def test_who_asks_first_is_told_to_go_on(site: Site) -> None:
    with call(site, FORM + b"Expect: 100-continue\r\nContent-Length: 7\r\n\r\n") as line:
        assert line.recv(25) == b"HTTP/1.1 100 Continue\r\n\r\n"


@pytest.mark.parametrize(
    ("said", "status"),
    [
        (b"GET /\0?name=Somchai HTTP/1.1\r\nHost: x\r\n\r\n", 400),
        (b"GET /?name=Somchai HTTP/1.1\nHost: x\n\n", 400),
        (b"GET /?name=Somchai" + b"i" * 17_000 + b" HTTP/1.1\r\nHost: x\r\n\r\n", 414),
        (b"GET / HTTP/1.1\r\nHost: x\r\nX-A: " + b"Somchai" * 10_000 + b"\r\n\r\n", 431),
        (FORM + b"Transfer-Encoding: Somchai\r\n\r\n\r\n\r\n", 501),
        (FORM + b"Content-Length: 0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 400),
        (FORM + b"Content-Length: 0\r\nTransfer-Encoding:\r\n\r\n", 400),
        (FORM + b"Content-Length: 1\r\nContent-Length: 2\r\n\r\nab", 400),
        (FORM + b"Content-Length: " + b"9" * 5000 + b"\r\n\r\n", 400),
        (FORM + b"Transfer-Encoding: chunked, chunked\r\n\r\n0\r\n\r\n", 501),
        (b"GET /?name=Somchai HTTP/1.1\r\n\r\n", 400),
        (b"GET / HTTP/1.1\r\nHost: x\r\nX-A:" + b" " * 60_000 + b"\0Somchai\r\n\r\n", 400),
        (b"GET /?name=Somchai" + b"i" * 70_000, 414),
        (FORM + b"Expect: 100-continue\r\nContent-Length: Somchai\r\n\r\n", 400),
        (b"POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 400),
        (b"GET / HTTP/1.1\r\nHost: x\r\nHost: Somchai\r\n\r\n", 400),
        (b"GET / HTTP/1.1\r\nHost: x\r\nX-A: a\r\n Somchai\r\n\r\n", 400),
        (b"GET http://[Somchai HTTP/1.1\r\nHost: x\r\n\r\n", 400),
    ],
    ids=lambda given: None if isinstance(given, int) else ascii(given[-40:]),
)
def test_what_is_no_http_is_answered_with_all_walls_up_and_not_repeated(site: Site, said: bytes, status: int) -> None:
    head, _, body = answer(site, said).partition(b"\r\n\r\n")

    assert head.startswith(b"HTTP/1.1 %d " % status)
    assert b"\r\nContent-Security-Policy: default-src 'self'" in head
    assert b"\r\nX-Content-Type-Options: nosniff" in head
    assert b"Somchai" not in body


def test_what_is_no_http_is_logged_without_what_was_said_or_who_said_it(site: Site) -> None:
    answer(site, b"GET /\0?name=Somchai HTTP/1.1\r\nHost: x\r\n\r\n")

    log = Path(site.home / "serve.log").read_text("utf-8")
    told = [json.loads(line) for line in log.splitlines() if "request_unreadable" in line]
    assert told[-1]["kind"] == "BadRequest"
    assert "Somchai" not in log
    assert "127.0.0.1" not in log.partition('"serving"')[2].partition("\n")[2]


def test_a_body_that_the_temporary_folder_cannot_take_is_explained_and_logged(site: Site) -> None:
    length = MAX_ORDINARY_BYTES - 1
    rest = b"Content-Length: %d\r\nConnection: close\r\n\r\n" % length + b"a" * length
    (process,) = site.web_processes()
    limits = process.rlimit(resource.RLIMIT_FSIZE)
    process.rlimit(resource.RLIMIT_FSIZE, (length // 2, limits[1]))
    try:
        page = answer(site, FORM + rest).decode()
        problem = answer(site, FORM.replace(b"/sign-in", b"/v2/deployments") + rest).partition(b"\r\n\r\n")[2]
    finally:
        process.rlimit(resource.RLIMIT_FSIZE, limits)

    assert page.startswith("HTTP/1.1 503 ")
    assert "File storage is full" in page
    assert "พื้นที่เก็บไฟล์เต็ม" in page
    assert "temporary folder" in json.loads(problem)["detail"]
    log = Path(site.home / "serve.log").read_text("utf-8")
    entry, _ = (json.loads(line) for line in log.splitlines() if "upload_not_possible" in line)
    assert (entry["level"], entry["folder"], entry["reason"]) == ("warning", "temporary", "File too large")
