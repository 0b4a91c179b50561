"""Web code uses the authorisation policy and has no role checks of its own."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.workflows.organization.roles import ROLES

WEB = Path(__file__).resolve().parents[2] / "web"
OF_THE_POLICY = {"ADMIN", "ADMINISTRATOR", "AUDITOR", "CYCLE_MANAGER", "CYCLE_DESK", "HEADS", "DECIDING_ROLES"}
OF_THE_POLICY |= {
    "EXTRA_POSITION_BY_ACTION",
    "positions_allowed_to",
    "choosing_positions",
    "planner_group_of",
    "appointing_positions",
    "first_positions",
}
HELD = {"groups", "all_groups", "role", "roles", "capacity"}
OF_SETS = {"isdisjoint", "intersection", "issubset", "issuperset", "startswith"}
MAY_HAVE_ONE = re.compile(rf"""\b({"|".join(OF_THE_POLICY)})\b|["']({"|".join(ROLES)})["'@]""")


def names_a_role(node: ast.AST) -> bool:
    if isinstance(node, ast.Constant):
        return isinstance(node.value, str) and node.value.partition("@")[0] in ROLES
    return getattr(node, "id", getattr(node, "attr", "")) in OF_THE_POLICY


def copies(source: str) -> Iterator[int]:
    """Yield the lines in which what somebody holds is compared with a role, or with what the policy derives."""
    for node in ast.walk(ast.parse(source)):
        is_of_sets = isinstance(node, ast.Call) and getattr(node.func, "attr", "") in OF_SETS
        if isinstance(node, ast.expr) and (is_of_sets or isinstance(node, ast.Compare | ast.BinOp)):
            parts = list(ast.walk(node))
            if any(map(names_a_role, parts)) and HELD & {getattr(one, "id", getattr(one, "attr", "")) for one in parts}:
                yield node.lineno


@pytest.mark.parametrize(
    "copy",
    [
        "ADMIN not in current_user.actor.groups",
        "any(held.role == ADMINISTRATOR for held in capacities)",
        "user.capacity.role != 'cluster_office'",
        "f'governor@{unit}' in groups",
        "positions_allowed_to('start').isdisjoint(user.actor.groups)",
        "groups & {roles.AUDITOR}",
    ],
)
def test_a_copy_is_recognised(copy: str) -> None:
    assert list(copies(copy)) == [1]


def test_no_page_has_a_copy_of_a_rule_of_authority() -> None:
    rooms = [room for room in WEB.iterdir() if room.name != "frontend"]
    sources = {path: path.read_text("utf-8") for room in rooms for path in room.rglob("*.py")}
    templates = {path: path.read_text("utf-8") for path in (WEB / "templates").rglob("*.html")}
    in_a_template = re.compile(r"\b(current_user|user|actor|capacity|held)\.(groups|all_groups|roles?)\b")

    found = [f"{path}:{line}" for path, text in sources.items() if MAY_HAVE_ONE.search(text) for line in copies(text)]
    found += [str(path) for path, text in templates.items() if in_a_template.search(text)]
    found += [str(path) for path, text in sources.items() if re.search(r'= "(system_admin|auditor)[@"]', text)]

    assert found == [], "ask workflows/organization/authority.py"
