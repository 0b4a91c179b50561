"""The output and argument checks of the `saanphaen analytics` commands."""

import csv
import json

import pytest
from lxml import etree

from tests.integration.deadlines.analytics.conftest import complete, review
from tests.support.command import Command

NAME = '+ร่าง <a> & "b"'


@pytest.fixture
def command(engine, database_url, tmp_path):
    engine.deploy(review(name=NAME))
    engine.start("p", {"applicant": "somchai"}, "Request of somchai")
    for step, days in (("write", 1), ("review", 7), ("file", 0)):
        complete(engine, step, days, again=False, note="somchai")
    return Command(database_url, tmp_path)


@pytest.mark.both_databases
def test_steps_are_printed_as_json_and_as_a_table(command):
    rows = json.loads(command("analytics", "steps", "p", "--json").stdout)

    figures = [[row[key] for key in ("element_id", "count", "median_days", "p90_days")] for row in rows]
    assert figures == [["review", 1, 5, 5], ["write", 1, 1, 1], ["file", 1, 0, 0]]
    assert f"{NAME} (write)" in command("analytics", "steps", "p").stdout
    assert "review task 1 5 5 5 0" in " ".join(command("analytics", "steps", "p").stdout.split())
    assert json.loads(command("analytics", "steps", "p", "--unit", "th-52", "--json").stdout) == []


def test_both_logs_have_the_same_events_and_no_personal_data(command, tmp_path):
    for kind in ("xes", "csv"):
        assert command("analytics", "export", "p", "--format", kind, str(tmp_path / kind)).exit_code == 0
        assert b"somchai" not in (tmp_path / kind).read_bytes()

    (trace,) = etree.parse(tmp_path / "xes").findall("{*}trace")
    events = [{one.get("key"): one.get("value") for one in event} for event in trace.findall("{*}event")]
    rows = list(csv.DictReader((tmp_path / "csv").read_text("utf-8").splitlines()))
    assert [(event["concept:name"], event["lifecycle:transition"]) for event in events] == [
        (name, transition) for name in (NAME, "review", "file") for transition in ("schedule", "complete")
    ]
    assert [row["timestamp"] for row in rows] == [event["time:timestamp"] for event in events]
    assert (rows[0]["activity"], rows[0]["timestamp"]) == (f"'{NAME}", "2026-02-02T09:00:00.000+07:00")


def test_a_wrong_argument_is_named_and_leaves_the_file_alone(command, tmp_path):
    file = tmp_path / "log.xes"
    file.write_text("earlier", "utf-8")
    wrong = "9" * 30

    for before in ((), *(("p", flag) for flag in ("--version", "--cycle", "--region", "--unit"))):
        answer = command("analytics", "export", *before, wrong, str(file))
        assert (answer.exit_code, wrong in answer.stderr, file.read_text("utf-8")) == (1, True, "earlier")
    assert "--format" in command("analytics", "export", "p", str(tmp_path / "log.xlsx")).stderr
    assert "No such file" in command("analytics", "export", "p", str(tmp_path / "missing" / "log.xes")).stderr
