"""S3: fields that a form does not declare are rejected or ignored (mass assignment)."""

from __future__ import annotations

import json
from collections.abc import Mapping
from functools import cache
from types import SimpleNamespace
from typing import Any, Final

import pytest
from werkzeug.datastructures import MultiDict

from saanphaen.engine import Actor
from saanphaen.web.core.permissions.access_terms import Route
from saanphaen.web.plans.writing import actions
from saanphaen.workflows.organization.positions import appointments
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.processes.definitions import bundle
from tests.support.security.permission_requests import form_of
from tests.support.security.permissions import LAMPANG, PermissionSite
from tests.support.security.route_requests import WRITES, able, addressed, name_of
from tests.support.speedups.sampling import is_sampled, sample_cases

POISON: Final = (
    "approved",
    "is_approved",
    "len",
    "str",
    "__builtins__",
    "__class__",
    "__import__",
    "__globals__",
    "__init__",
    "self",
    "None",
    "null",
    "true",
    "approve",
    "outcome",
    "decision",
    "result",
    "variables",
    "assignee",
    "owner",
    "candidate_groups",
    "candidate_users",
    "state",
    "status",
    "business_key",
    "plan_key",
    "plan",
    "cycle",
    "bundle",
    "who",
    "next",
    "word",
    "actor",
    "author",
    "capacity",
    "role",
    "roles",
    "groups",
    "person",
    "person_id",
    "account",
    "account_id",
    "user",
    "user_id",
    "is_admin",
    "admin",
    "stage",
    "authority",
    "created_at",
    "completed_by",
    "due",
    "due_at",
    "priority",
    "edition_number",
    "edition_hash",
    "sha256",
    "_method",
    "idempotency_key",
    "disabled_at",
    "password_hash",
    "confirmed_at",
    "loopCounter",
    "nrOfInstances",
    "item",
    "items",
)
SHAPES: Final = (
    ("{}", "v:{}", "v.{}", "v[{}]", "{}[]", "{}[0]", "V:{}", " v:{}"),
    ("v:note.{}", "v:note[{}]", "v:note:{}", "{}.__class__", "v: {}", "v:{}\x00", "variables.{}", "v:variables:{}"),
)
EVIL: Final = "true"
FRESH: Final = {
    # Made anew at random by every such request, whatever was sent.
    "web_session": {"token_hash"},
    "web_recovery_code": {"handle", "code_hash"},
    "web_one_time_link": {"token_hash"},
    "web_second_factor": {"sealed"},
    "note_address": {"lookup", "secret"},
    "clock_ladder_revision": {"stamp"},
    "bpm_draft": {"process_id"},
    "bpm_draft_file": {"name", "content"},
}


@pytest.fixture(autouse=True)
def _new_people_and_parts_are_called_the_same(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let two requests that add a person or a part of a plan write the same rows: their keys are random otherwise."""
    monkeypatch.setattr(appointments, "secrets", SimpleNamespace(token_hex=lambda size: "f" * 2 * size))
    for module in (commands, actions):
        monkeypatch.setattr(module, "new_uid", lambda: "ffffffff-ffff-4fff-bfff-ffffffffffff")


@cache
def poisons() -> list[dict[str, str]]:
    """Return entries that nobody's form asks: names of variables, of Python, of columns, in every way of writing them.

    Each has fewer entries than a form may bring at all.
    """
    written = [{shape.format(name): EVIL for shape in shapes for name in POISON} for shapes in SHAPES]
    return [*written, {f"v:{key}": EVIL for key in keys_of_all_steps()}]


@cache
def keys_of_all_steps() -> set[str]:
    """Return the fields of every form of every step of the shipped processes."""
    found: set[str] = set()
    for process in ("provincial-plan", "cluster-plan", "national-review", "planning-cycle", "consultation"):
        for name, content in bundle(process).items():
            if name.endswith(".form"):
                found |= set(_keys(json.loads(content)["components"]))
    return found


def _keys(components: list[dict[str, Any]]) -> list[str]:
    inner = [key for part in components for key in _keys(part.get("components", []))]
    return [*(part["key"] for part in components if "key" in part), *inner]


def after(
    permission_site: PermissionSite, who: str, address: str, data: Any, **options: Any
) -> tuple[int, dict[str, Any]]:
    """Send a form; return the status and the whole database after it, and take it back."""
    answer = permission_site.send(who, "POST", address, data, **options)
    found = {table: _without(permission_site, table, rows) for table, rows in permission_site.dump().items()}
    permission_site.restore()
    return answer.status_code, found


def _without(permission_site: PermissionSite, table: str, rows: list[tuple[Any, ...]]) -> list[tuple[Any, ...]]:
    fresh = FRESH.get(table)
    if fresh is None:
        return rows
    kept = [position for position, column in enumerate(permission_site.columns(table)) if column not in fresh]
    return [tuple(row[position] for position in kept) for row in rows]


def differing(one: Mapping[str, Any], other: Mapping[str, Any]) -> dict[str, Any]:
    return {
        table: (
            [row for row in one[table] if row not in other[table]],
            [row for row in other[table] if row not in one[table]],
        )
        for table in one
        if one[table] != other[table]
    }


@pytest.mark.parametrize("route", WRITES, ids=name_of)
def test_entries_that_a_form_does_not_ask_are_refused_or_ignored(permission_site: PermissionSite, route: Route) -> None:
    who, address, _form = addressed(permission_site, route)
    token = {"csrf_token": permission_site.tokens[who.name]}
    asked = set(honest_form(permission_site, route)) | {"v:note"} | OWN_NAMES.get(route.endpoint, set())

    status, honest = after(permission_site, who.name, address, honest_form(permission_site, route) | token)
    plain, *others = poisons()
    for names in (plain, *(names for at, names in enumerate(others) if is_sampled(f"{at} {route.endpoint}", every=6))):
        added = {name: value for name, value in names.items() if name not in asked}
        poisoned, found = after(permission_site, who.name, address, added | honest_form(permission_site, route) | token)

        if poisoned == status:
            assert differing(honest, found) == {}
        else:
            assert poisoned in {400, 422}
            assert found == unchanged(permission_site)


def honest_form(permission_site: PermissionSite, route: Route) -> dict[str, Any]:
    who, thing = able(route)
    return dict(form_of(permission_site, who, route.endpoint, thing))


def unchanged(permission_site: PermissionSite) -> dict[str, Any]:
    return {table: _without(permission_site, table, rows) for table, rows in permission_site.dump().items()}


OWN_NAMES: Final[dict[str, set[str]]] = {
    # What a form asks beside what the honest one of the table fills in.
    "accounts.demo_switch": {"capacity"},
    "documents.save_letterhead": {"owner"},
    "staffing.change_person": {"v:reason"},
    "users.end_sessions": {"session"},
}


@pytest.mark.parametrize(
    "route", sample_cases(WRITES, "bodies", every=12), ids=name_of
)  # Flask reads them alike for all
def test_json_and_other_bodies_count_as_an_empty_form(permission_site: PermissionSite, route: Route) -> None:
    who, address, _form = addressed(permission_site, route)
    header = {"X-CSRFToken": permission_site.tokens[who.name]}
    typed = {name: value for name, value in honest_form(permission_site, route).items() if isinstance(value, str)}
    body = json.dumps({**typed, **dict.fromkeys(POISON, True), "csrf_token": header["X-CSRFToken"]})

    _status, empty = after(permission_site, who.name, address, {}, headers=header)
    for kind in ("application/json", *sample_cases(("text/plain", "application/xml"), route.endpoint, every=2)):
        answer = permission_site.send_raw(who.name, address, body, content_type=kind, headers=header)
        found = unchanged(permission_site)
        permission_site.restore()
        assert answer.status_code < 500
        assert differing(empty, found) == {}, kind


@pytest.mark.parametrize("element", ["work_plan", "analysis", "survey"])
def test_a_step_of_the_plan_takes_its_own_fields_and_no_others(permission_site: PermissionSite, element: str) -> None:
    honest = {
        "work_plan": {"v:note": "แผนงาน", "v:questions": "ข้อมูล", "v:document_number": "ว 1"},
        "analysis": {
            f"v:{key}": "วิเคราะห์" for key in ("summary", "strengths", "weaknesses", "opportunities", "threats")
        },
        "survey": {"v:respondents": "10", "v:summary": "สำรวจ"},
    }
    bring_to(permission_site, element)
    task = permission_site.product.task(LAMPANG, element)
    permission_site.product.engine.claim(task.id, Actor("wall-home-province_strategy"))
    address, typed = f"/tasks/{task.id}/complete", honest[element]
    token = {"csrf_token": permission_site.tokens["home-province_strategy"]}
    own = {*typed, "v:calls_for_projects"} if element == "survey" else set(typed)
    foreign = {f"v:{key}": EVIL for key in keys_of_all_steps() if f"v:{key}" not in typed}

    with permission_site.starting_here():
        status, plain = after(permission_site, "home-province_strategy", address, typed | token)
        for added in (foreign, *poisons(), {"outcome": "approve", "v:outcome": "approve", "v:approved": EVIL}):
            data = {name: value for name, value in added.items() if name not in own}
            poisoned, found = after(permission_site, "home-province_strategy", address, data | typed | token)
            assert (status, poisoned) == (303, 303)
            assert differing(plain, found) == {}
        for first, second in (("evil", ""), ("", "evil")):
            repeated = MultiDict([(name, value) for name, value in (typed | token).items()])
            for name in typed:
                repeated.setlist(name, [first or typed[name], second or typed[name]])
            answer, found = after(permission_site, "home-province_strategy", address, repeated)
            assert answer in {303, 422}
            if answer == 422:  # what was refused is kept as the draft, and nothing else
                (draft,) = found["web_task_draft"]
                assert json.loads(draft[3]) == {name: repeated.getlist(name) for name in typed}
                assert found | {"web_task_draft": []} == unchanged(permission_site)


def bring_to(permission_site: PermissionSite, element: str) -> None:
    act = permission_site.product.act
    if element != "work_plan":
        act(LAMPANG, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
        if "close_collection" in permission_site.product.open(LAMPANG):
            act(LAMPANG, "close_collection", {"comment": "ปิดรับ"})
    if element == "survey":
        act(LAMPANG, "analysis", {"summary": "วิเคราะห์"})


def test_a_draft_keeps_the_fields_of_its_form_and_nothing_else(permission_site: PermissionSite) -> None:
    address = f"/tasks/{permission_site.tasks['home-governor', 'own']}/draft"
    token = {"csrf_token": permission_site.tokens["home-governor"]}

    _status, honest = after(permission_site, "home-governor", address, {"v:note": "ก", **token})
    for names in poisons():
        added = {name: value for name, value in names.items() if name != "v:note"}
        status, found = after(permission_site, "home-governor", address, added | {"v:note": "ก", **token})
        assert status == 200
        assert differing(honest, found) == {}
    assert "ก" in repr(found["web_task_draft"])


def test_the_comparison_finds_what_an_asked_field_changes(permission_site: PermissionSite) -> None:
    address = f"/tasks/{permission_site.tasks['home-governor', 'own']}/complete"
    token = {"csrf_token": permission_site.tokens["home-governor"]}

    _status, one = after(permission_site, "home-governor", address, {"v:note": "ก", **token})
    _status, other = after(permission_site, "home-governor", address, {"v:note": "ข", **token})

    assert differing(one, other)
