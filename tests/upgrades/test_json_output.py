"""Commands still print every JSON field that the last release printed."""

import json

from tests.upgrades.build import RELEASES
from tests.upgrades.json_output import RECORDED, run_commands
from tests.upgrades.promises import INTERFACE, PROMISES

RECORDING = json.loads((INTERFACE / RECORDED).read_text("utf-8"))


def test_commands_still_print_their_json_fields(tmp_path):
    recorded = RECORDING["outputs"]

    present = run_commands(RELEASES / RECORDING["release"], INTERFACE, recorded, tmp_path)

    lost = [
        f"{line}: {field}"
        for database, outputs in recorded.items()
        for line, fields in outputs.items()
        for field in fields
        if field not in present[database][line]
    ]
    assert lost == []


def test_every_json_command_is_recorded_or_listed_with_a_reason():
    commands = json.loads(PROMISES.read_text("utf-8"))["commands"]
    names = {path.removeprefix("saanphaen ") for path, command in commands.items() if "--json" in command["options"]}
    lines = [line for outputs in RECORDING["outputs"].values() for line in outputs]

    unrecorded = {name for name in names if not any(f"{line} ".startswith(f"{name} ") for line in lines)}

    assert unrecorded == RECORDING["not_recorded"].keys()
    assert all(RECORDING["not_recorded"].values())
