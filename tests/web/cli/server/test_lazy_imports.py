"""Web processes and workers import heavy packages only on first use."""

from __future__ import annotations

import re

import pytest

from tests.benchmarks.application.clients import complete
from tests.benchmarks.application.http import product_side
from tests.benchmarks.application.memory import measure_worker_memory
from tests.benchmarks.workloads import installation

HEAVY = {
    "alembic",
    "cryptography",
    "docx",
    "geothai",
    "icalendar",
    "xlsxwriter",
    "prometheus_client",
    "segno",
    "saanphaen.workflows.simulation.replay",
}


@pytest.mark.slow
def test_heavy_packages_wait_for_their_first_use(
    sqlite_url: str, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("PYTHONPROFILEIMPORTTIME", "1")  # each process names what it imports

    with product_side(sqlite_url, installation.province_codes()[:1], 1, processes=1) as served:
        (planner,) = served.steps[0]()
        for page in ("/", f"/tasks/{planner.tasks[0]}", "/plans", "/deadlines", "/account"):
            planner.browser.read_token(page)
        complete(planner.browser, planner.tasks[0])
    measure_worker_memory(sqlite_url)

    imported = set(re.findall(r"^import time:.*\| +(\S+)$", capfd.readouterr().err, re.MULTILINE))
    assert {"waitress", "apscheduler"} <= imported
    assert imported & HEAVY == set()
