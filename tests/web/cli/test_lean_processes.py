"""A web process and a worker do their daily work without the heavy packages that only some acts need."""

from __future__ import annotations

import re

import pytest

from web.cli.bench import installation
from web.cli.bench.clients import complete
from web.cli.bench.http import product_side
from web.cli.bench.memory import worker_holds

HEAVY = {
    "alembic",
    "cryptography",
    "docx",
    "geothai",
    "holidays",
    "icalendar",
    "openpyxl",
    "prometheus_client",
    "pygments",
    "segno",
    "workflows.replay",
}


@pytest.mark.slow
def test_heavy_packages_wait_for_their_first_use(
    sqlite_url: str, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("PYTHONPROFILEIMPORTTIME", "1")  # each process names what it imports

    with product_side(sqlite_url, installation.province_codes()[:1], 1, processes=1) as served:
        (planner,) = served.steps[0]()
        for page in ("/", f"/tasks/{planner.tasks[0]}", "/cycles", "/deadlines", "/account"):
            planner.browser.read_token(page)
        complete(planner.browser, planner.tasks[0])
    worker_holds(sqlite_url)

    imported = set(re.findall(r"^import time:.*\| +(\S+)$", capfd.readouterr().err, re.MULTILINE))
    assert {"waitress", "apscheduler"} <= imported
    assert imported & HEAVY == set()
