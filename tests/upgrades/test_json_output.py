"""Commands still print every JSON field that a release printed."""

import json

import pytest

from tests.upgrades.build import PROMISES, RELEASES
from tests.upgrades.conftest import VERSIONS
from tests.upgrades.json_output import RECORDED, run_commands

pytestmark = pytest.mark.parametrize(
    "release",
    [version for version in VERSIONS if (RELEASES / version / RECORDED).exists()],
    indirect=True,
)


def test_commands_still_print_their_json_fields(release, tmp_path):
    recorded = json.loads((release / RECORDED).read_text("utf-8"))["outputs"]

    present = run_commands(release, recorded, tmp_path)

    lost = [
        f"{line}: {field}"
        for database, outputs in recorded.items()
        for line, fields in outputs.items()
        for field in fields
        if field not in present[database][line]
    ]
    assert lost == []


def test_every_json_command_is_recorded_or_listed_with_a_reason(release):
    recorded = json.loads((release / RECORDED).read_text("utf-8"))
    commands = json.loads((release / PROMISES).read_text("utf-8"))["commands"]
    names = {path.removeprefix("saanphaen ") for path, command in commands.items() if "--json" in command["options"]}
    lines = [line for outputs in recorded["outputs"].values() for line in outputs]

    unrecorded = {name for name in names if not any(f"{line} ".startswith(f"{name} ") for line in lines)}

    assert unrecorded == recorded["not_recorded"].keys()
    assert all(recorded["not_recorded"].values())
