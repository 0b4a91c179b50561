"""The metrics of requests, queues and backups, and the alert rules that read them."""

from __future__ import annotations

import datetime as dt
import json
import math
import multiprocessing
import re
import shutil
import subprocess
from contextlib import closing
from pathlib import Path

import pytest
from prometheus_client.parser import text_string_to_metric_families
from sqlalchemy import delete

from saanphaen.web.administration.operations import metrics
from saanphaen.web.administration.operations.request_counts import RequestCounter
from saanphaen.web.administration.operations.worker import HeartbeatWriter
from saanphaen.workflows.core.search.indexing import queue_record
from saanphaen.workflows.core.search.models import SearchChange
from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer
from tests.support.web import Office

RULES = Path(__file__).parents[3] / "docs/administration/alerts.yml"
PROBLEMS = {
    'up{job="saanphaen", instance="a"}': ("1x60", "0x60"),
    "saanphaen_workers_alive": ("1x60", "0x60"),
    'saanphaen_requests_total{kind="page", status="2xx"}': ("0+1000x60", "0+100x60"),
    'saanphaen_requests_total{kind="page", status="5xx"}': ("0+2x60", "0+2x60"),
    'saanphaen_request_seconds_bucket{kind="page", le="2.5"}': ("0+99x60", "0+90x60"),
    'saanphaen_request_seconds_bucket{kind="page", le="5.0"}': ("0+100x60", "0+100x60"),
    'saanphaen_request_seconds_bucket{kind="page", le="+Inf"}': ("0+100x60", "0+100x60"),
    'saanphaen_request_seconds_count{kind="page"}': ("0+100x60", "0+100x60"),
    'saanphaen_due_oldest_seconds{kind="forms"}': ("480x60", "1000x60"),
    'saanphaen_due_oldest_seconds{kind="books"}': ("1000x60", "4000x60"),
    "saanphaen_backup_age_seconds": ("90000x60", "120000x60"),
}
"""The values of each series on a busy day, and when everything goes wrong."""


@pytest.fixture
def office(database_url, tmp_path):
    settings = {"api": True, "smtp_url": "smtp://127.0.0.1:1", "public_site": True, "site_url": "https://plan.example"}
    with closing(Office(database_url, metrics_token="", backup_dir=tmp_path / "backups", **settings)) as opened:
        yield opened


def scrape(office):
    families = text_string_to_metric_families(office.app.test_client().get("/metrics").text)
    return {
        (sample.name.removeprefix("saanphaen_"), *sample.labels.values()): sample.value
        for family in families
        for sample in family.samples
    }


def test_requests_are_counted_under_a_fixed_set_of_labels(office, monkeypatch):
    client = office.app.test_client()
    before = scrape(office)
    monkeypatch.setitem(office.app.config, "PROPAGATE_EXCEPTIONS", value=False)
    monkeypatch.setattr("saanphaen.web.plans.documents.verification.render_template", None)

    for method, path in (("GET", "/check/"), ("GET", "/nowhere"), ("ODD", "/"), ("GET", "/v2/x"), ("GET", "/healthz")):
        client.open(path, method=method)

    after = scrape(office)
    assert after.keys() == before.keys()
    assert {key[1:]: value for key, value in after.items() if key[0] == "requests_total" and value} == {
        ("page", "5xx"): 1,
        ("page", "4xx"): 1,
        ("change", "4xx"): 1,
        ("api", "4xx"): 1,
    }
    assert after["request_seconds_count", "page"] == 2


@pytest.mark.filterwarnings("ignore:.*use of fork:DeprecationWarning")
def test_the_counts_of_forked_processes_add_up_and_outlive_them():
    counter = RequestCounter(None)

    def serve():
        for _ in range(5_000):
            counter.count("page", 503, 0.25)

    processes = [multiprocessing.get_context("fork").Process(target=serve) for _ in range(3)]
    for process in processes:
        process.start()
    counter.count("page", 200, 31)
    for process in processes:
        process.join()

    totals = counter.totals("page")
    assert totals.by_status == {"2xx": 1, "3xx": 0, "4xx": 0, "5xx": 15_000}
    assert (totals.within_bounds, totals.seconds) == ([0, 0, *[15_000] * 7, 15_001], 3_781)


@pytest.mark.both_databases
def test_a_queue_is_as_old_as_its_oldest_waiting_item(office):
    def ages():
        values = scrape(office)
        return {kind: (values["due", kind], values["due_oldest_seconds", kind]) for kind in expected}

    expected = {"editable_forms": (2, 120), "search_index": (2, 120), "other_jobs": (0, 0), "citizen_emails": (0, 0)}
    for number in (1, 2):
        with office.engine.unit_of_work() as uow:
            RemainingFormRenderer.order(uow, number)
            queue_record(uow.session, "draft", number)
        ages()
        office.clock.advance(minutes=1)
    assert ages() == expected

    with office.engine.unit_of_work() as uow:
        uow.session.execute(delete(SearchChange).filter_by(record=1))
    assert ages()["search_index"] == (1, 0)


def test_the_age_of_the_backup_follows_its_folder(office, tmp_path, monkeypatch):
    assert scrape(office)["backup_age_seconds",] == math.inf
    (tmp_path / "backups").mkdir()
    assert scrape(office)["backup_age_seconds",] == math.inf

    made_at = office.clock.now() - dt.timedelta(hours=2)
    monkeypatch.setattr(metrics, "last_sound_backup_at", lambda _folder: made_at)
    (tmp_path / "backups" / "saanphaen-1.backup").touch()

    assert scrape(office)["backup_age_seconds",] == 7200


def test_the_manual_and_the_rules_name_the_metrics_that_exist(office):
    HeartbeatWriter(office.engine)(office.clock.now())
    values = scrape(office)
    names = {key[0] for key in values}
    manual = RULES.with_name("README.md").read_text("utf-8")

    assert set(re.findall(r"saanphaen_(\w+)", RULES.read_text("utf-8"))) <= names
    assert [name for name in names if f"`saanphaen_{re.sub('_(bucket|count|sum)$', '', name)}`" not in manual] == []
    assert [key[1] for key in values if key[0] == "due" and f"`{key[1]}`" not in manual] == []


@pytest.mark.skipif(not shutil.which("promtool"), reason="promtool, a part of Prometheus, is not installed")
def test_every_alert_fires_for_its_problem_and_none_on_a_busy_day(office, tmp_path):
    alerts = re.findall(r"alert: (\w+)", RULES.read_text("utf-8"))
    firing = 'count by (alertname) (ALERTS{alertstate="firing"})'
    tests = [
        {
            "interval": "1m",
            "input_series": [{"series": series, "values": values[index]} for series, values in PROBLEMS.items()],
            "promql_expr_test": [{"expr": firing, "eval_time": "40m", "exp_samples": expected}],
        }
        for index, expected in enumerate(([], [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in alerts]))
    ]
    (tmp_path / "tests.yml").write_text(json.dumps({"rule_files": [str(RULES)], "tests": tests}))
    page = office.app.test_client().get("/metrics").text

    for command in (["check", "metrics"], ["test", "rules", tmp_path / "tests.yml"]):
        result = subprocess.run(["promtool", *command], input=page, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stdout + result.stderr
