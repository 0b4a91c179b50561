"""Serves a fresh demo to each of the other browsers and collects their script errors, and provides containers."""

from __future__ import annotations

import os
import shutil
import tempfile
from pathlib import Path

import pytest
from werkzeug.wrappers import Request, Response

from tests.platforms.containers import Containers
from tests.platforms.drivers import start_firefox, start_webkit
from tests.platforms.visitor import Visitor
from tests.support.environment.repository import ROOT
from tests.support.pages.browser import one_address, served
from tests.support.simulation.demo import demo_app

PICTURES = ROOT / "build" / "platforms"
ERROR_REPORTER = Path(__file__).with_name("report_errors.js")
OTHER_FIREFOXES = filter(None, os.environ.get("TEST_FIREFOX", "").split(os.pathsep))
BROWSERS = [
    pytest.param(("Firefox", "firefox-esr", start_firefox), id="firefox-esr"),
    *(pytest.param(("Firefox", program, start_firefox), id="other-firefox") for program in OTHER_FIREFOXES),
    pytest.param(("WebKitGTK", "WebKitWebDriver", start_webkit), id="webkit"),
]
_versions = []


def report_errors(app):
    """Add the reporting script to the application's pages, and return the list that receives the errors."""
    errors = []
    product = app.wsgi_app

    @Request.application
    def answer(request):
        if request.path == "/script-errors.js":
            return Response(ERROR_REPORTER.read_bytes(), mimetype="text/javascript")
        if request.path == "/script-errors":
            errors.append(request.get_data(as_text=True))
            return Response()
        request.environ.pop("HTTP_ACCEPT_ENCODING", None)
        response = Response.from_app(product, request.environ, buffered=True)
        if response.mimetype == "text/html":
            response.data = response.data.replace(b"<head>", b'<head><script src="/script-errors.js"></script>', 1)
        return response

    app.wsgi_app = answer
    return errors


@pytest.fixture(scope="module", params=BROWSERS)
def session(request, tmp_path_factory):
    """A browser on its own demo, and the errors of its scripts."""
    name, program, start = request.param
    if not shutil.which(program):
        pytest.fail(f"Expected {program}, but it is not installed. See docs/development/testing.md.")
    with demo_app(tmp_path_factory) as app, one_address(), served(app) as address:
        errors = report_errors(app)
        with start(program, tmp_path_factory.mktemp("browser")) as driver:
            _versions.append(f"{name} {driver.version}")
            pictures = PICTURES / f"{name.lower()}-{driver.version}"
            pictures.mkdir(parents=True, exist_ok=True)
            yield Visitor(driver, address, pictures), errors


@pytest.fixture
def visitor(session):
    """The browser on the demo's start page, in a wide window. A script error fails the test."""
    visitor, errors = session
    errors.clear()
    visitor.open("/sign-in")
    visitor.resize(1280)
    yield visitor
    assert errors == []


def pytest_terminal_summary(terminalreporter):
    if _versions:
        terminalreporter.section("browsers")
        terminalreporter.write_line(
            f"These ran: {', '.join(sorted(set(_versions)))}. Their pictures are in {PICTURES}."
        )


@pytest.fixture(scope="session")
def containers():
    """A store of containers with a minimal Debian 13 in it."""
    assert os.geteuid() == 0, "buildah and debootstrap need root here: run `sudo make test-platforms`."
    with tempfile.TemporaryDirectory(prefix="saanphaen-containers-", dir="/var/tmp") as name:
        Path(name).chmod(0o755)
        store = Containers(Path(name))
        store.make_base()
        yield store
        store.buildah("rm", "--all")
        store.buildah("rmi", "--all", "--force")
