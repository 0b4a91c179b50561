"""Programs that follow the last release's manual keep working."""

from __future__ import annotations

import copy
import json
from typing import Any

import pytest

from tests.upgrades.build import CHECKSUMS, RELEASES, checksum
from tests.upgrades.promises import PROMISES, broken, offered


@pytest.fixture(scope="module")
def present() -> dict[str, Any]:
    return offered()


def test_everything_that_was_promised_is_kept(present) -> None:
    assert list(broken(json.loads(PROMISES.read_text("utf-8")), json.loads(json.dumps(present)))) == []


def test_a_fixture_never_changes() -> None:
    assert {folder.name: checksum(folder) for folder in RELEASES.iterdir()} == json.loads(CHECKSUMS.read_text("utf-8"))


def _lose(told: dict[str, Any], change: str) -> None:
    claim = told["engine"]["ProcessEngine"]["calls"]["claim"]
    users = told["commands"]["saanphaen users add"]
    match change:
        case "a name of the engine":
            del told["engine"]["ProcessEngine"]
        case "a parameter is called otherwise":
            claim[0] = "task"
        case "a new parameter must be given":
            claim.append("*why")
        case "parameters in another order":
            claim[0], claim[1] = claim[1], claim[0]
        case "a default means something else":
            told["engine"]["ProcessEngine"]["calls"]["tasks"] = [
                each.replace("limit=100", "limit=10") for each in told["engine"]["ProcessEngine"]["calls"]["tasks"]
            ]
        case "a state has another name":
            told["engine"]["InstanceState"]["members"]["ACTIVE"] = "running"
        case "a flag":
            del users["options"]["--password-stdin"]
        case "a flag must be given":
            users["options"]["--office"] = {"value": True, "several": False, "required": True, "choices": []}
        case "an argument":
            users["arguments"].clear()
        case "a route takes another method":
            told["routes"]["/line/events"] = ["GET"]
        case "an address takes a word less":
            path = next(path for path in told["routes"] if "<any(projects, " in path)
            told["routes"][path.replace("<any(projects, ", "<any(")] = told["routes"].pop(path)
        case "a path of an API":
            del told["api"]["GET /api/v1/plans"]
        case "a request field":
            told["api"]["POST /v2/user-tasks/search"]["accepts"].remove("filter.dueDate")
        case "a request field must be given":
            told["api"]["POST /api/v1/submissions/values"]["requires"].append("body.reason")
        case "a response field":
            told["api"]["POST /v2/jobs/activation"]["returns"].remove("200.jobs[].jobKey: string")
        case "a setting means something else":
            told["settings"]["SAANPHAEN_PORT"] = "80"


@pytest.mark.parametrize(
    "change",
    [
        "a name of the engine",
        "a parameter is called otherwise",
        "a new parameter must be given",
        "parameters in another order",
        "a default means something else",
        "a state has another name",
        "a flag",
        "a flag must be given",
        "an argument",
        "a route takes another method",
        "an address takes a word less",
        "a setting means something else",
        "a path of an API",
        "a request field",
        "a request field must be given",
        "a response field",
    ],
)
def test_a_broken_promise_is_found(change, present) -> None:
    less = copy.deepcopy(present)
    _lose(less, change)

    assert less != present
    assert list(broken(present, less))


def test_a_documented_import_that_is_gone_or_takes_other_parameters_is_found(present) -> None:
    imports = {
        "saanphaen.workflows.core.charts.Pie": {},
        "saanphaen.workflows.install.open_engine": {"called": ["address"]},
    }

    problems = list(broken(present | {"imports": imports}, present))

    assert {problem.partition(":")[0] for problem in problems} == imports.keys()


def test_what_only_grows_breaks_nothing(present) -> None:
    more = copy.deepcopy(present)
    more["engine"]["ProcessEngine"]["calls"]["claim"].append("*note=''")
    more["commands"]["saanphaen users add"]["options"]["--mail"] = {
        "value": True,
        "several": False,
        "required": False,
        "choices": [],
    }
    more["api"]["GET /api/v1/plans"]["returns"].append("200.items[].note: string")
    more["routes"]["/new"] = ["GET"]
    more["settings"]["SAANPHAEN_NEW"] = "''"

    assert list(broken(present, more)) == []
