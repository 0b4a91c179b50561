"""Describes the JSON that commands print about a release's `province` database."""

import json

from tests.support.command import Command
from tests.upgrades.http_apis import value_fields
from tests.upgrades.office import PLAN

_COMMANDS = (
    "analytics steps provincial-plan",
    "audit verify",
    "calendar list --year 2570",
    "clocks explain --start 2026-12-01 --days 15 --unit working",
    f"content show {PLAN}",
    "documents key list",
    "documents verify {sealed}/submission.pdf",
    "feel 1+1",
    "opinions rounds",
    "scope",
)


def json_fields(url, data_dir, sealed):
    """Run each command with `--json`, and return the paths and types of the fields in its output."""
    run = Command(url, data_dir)
    fields = {}
    for command in _COMMANDS:
        result = run(*(word.format(sealed=sealed) for word in command.split()), "--json")
        assert result.exit_code == 0, result.output
        fields[command] = sorted(set(value_fields(json.loads(result.stdout), "$")))
    return fields
