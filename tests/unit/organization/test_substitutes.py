"""The manual's table of permitted substitutes matches the code."""

from __future__ import annotations

import re
from pathlib import Path

from saanphaen.workflows.organization.positions.substitute_rules import DEFAULT_SUBSTITUTES, Substitutes
from saanphaen.workflows.organization.roles import ROLES

MANUAL = Path(__file__).parents[3] / "docs/organization/README.md"


def test_the_manual_has_the_table_of_those_who_may_act_for_others() -> None:
    section = MANUAL.read_text(encoding="utf-8").split("## Who may act for whom")[1].split("\n## ")[0]
    told = {}
    for line in section.splitlines():
        roles, *able = ([*re.findall(r"`([a-z_]+)`", cell)] for cell in line.strip("|").split("|"))
        if line.startswith("| `"):
            told |= dict.fromkeys(roles, Substitutes(*map(tuple, able)))

    assert told == {role: DEFAULT_SUBSTITUTES.get(role, Substitutes()) for role in ROLES}
