"""S10: privilege escalation attempts are rejected, change nothing and are logged."""

from __future__ import annotations

import io
import json
import logging
from collections.abc import Callable, Iterator
from typing import Any, Final

import pytest
import structlog

from saanphaen.engine import Actor
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.runtime.logs import configure_logging
from tests.support.security.permission_requests import ANOTHER_DATE, NEW_CYCLE, a_version
from tests.support.security.permissions import CYCLE, FINISHED, KRABI, LAMPANG, LAMPHUN, PDF, PermissionSite

REFUSED: Final = {403, 404}
PLANNER, GOVERNOR, ADMIN, AUDITOR = "home-province_strategy", "home-governor", "home-system_admin", "home-auditor"
Address = str | Callable[[PermissionSite], str]
Form = dict[str, Any] | Callable[[PermissionSite], dict[str, Any]]
Flow = tuple[str, str, Address, Form]


def task(who: str, kind: str, act: str) -> Callable[[PermissionSite], str]:
    return lambda permission_site: f"/tasks/{permission_site.tasks[who, kind]}/{act}"


def a_file() -> dict[str, Any]:
    return {"file": (io.BytesIO(PDF), "a.pdf"), "role": "plan"}


def _flows() -> Iterator[Flow]:
    # --- to give oneself a role
    for who in ("home-agency", PLANNER, AUDITOR, "no-position", "expired-governor"):
        for capacity in ("system_admin@TH", "governor@TH-52#1", "governor@TH-81", "nesdc@TH", "*"):
            yield f"act as {capacity}", who, "/capacity", {"capacity": capacity}
    # --- to act where one's order has ended, or for another province
    for who in ("expired-governor", "expired-system_admin", "far-governor", "far-province_strategy"):
        role = who.partition("-")[2]
        for act in ("claim", "release", "hand-over", "complete", "draft"):
            yield f"{act} at home", who, task(f"home-{role}", "own", act), {"v:note": "x", "reason": "x"}
    for address in (f"/plans/{LAMPHUN}", f"/plans/{KRABI}", f"/plans/{CYCLE}/NU1"):
        yield "attach to another's plan", PLANNER, f"{address}/files", lambda _site: a_file()
    yield "attach for the governor", GOVERNOR, f"/plans/{LAMPANG}/files", lambda _site: a_file()
    yield "attach as an administrator", ADMIN, f"/plans/{LAMPANG}/files", lambda _site: a_file()
    for plan, part in ((LAMPHUN, "neighbour"), (KRABI, "far"), (LAMPANG, "far")):
        yield (
            "close another's remark",
            PLANNER,
            lambda permission_site, plan=plan, part=part: (
                f"/plans/{plan}/remarks/{permission_site.remarks[part]}/close"
            ),
            {"edition": "1", "answer": "x"},
        )
        yield (
            "take out another's file",
            PLANNER,
            lambda permission_site, plan=plan, part=part: f"/plans/{plan}/files/{permission_site.files[part]}/remove",
            {},
        )
    # --- to approve what one has made oneself, or do the step of another office
    for who in (PLANNER, "home-agency", GOVERNOR, ADMIN, AUDITOR):
        for act in ("claim", "complete", "draft"):
            yield f"{act} the next step", who, task(who, "next", act), {"v:note": "x"}
    for act in ("claim", "complete", "release", "hand-over", "draft"):
        yield f"{act} for the governor", PLANNER, task(GOVERNOR, "own", act), {"v:note": "x", "outcome": "approve"}
        yield f"{act} for the planner", ADMIN, task(PLANNER, "own", act), {"v:note": "x"}
    # --- what only administrators and the secretariat do
    for who in (PLANNER, GOVERNOR, "home-nesdc", "home-cabinet", AUDITOR, "acting-governor", "expired-system_admin"):
        yield "deploy", who, "/processes/deploy", lambda _site: dict(a_version())
        for act in ("suspend", "resume", "cancel"):
            yield (
                f"{act} a run",
                who,
                lambda permission_site, act=act: f"/processes/instances/{permission_site.run}/{act}",
                {"reason": "x"},
            )
        for act in ("retry", "resolve", "repair"):
            typed = {"name": "budget", "kind": "number", "value": "1", "reason": "x"}
            yield (
                f"{act} a case",
                who,
                lambda permission_site, act=act: f"/operations/{permission_site.case}/{act}",
                typed,
            )
        for act in ("sessions/end", "second-factor/reset", "waiting/clear"):
            yield f"users: {act}", who, lambda permission_site, act=act: f"/users/{permission_site.account}/{act}", {}
    for who in (
        PLANNER,
        GOVERNOR,
        AUDITOR,
        "home-policy_committee",
        "home-cluster_head",
        "expired-nesdc",
        "expired-system_admin",
    ):
        yield "open a cycle", who, "/cycles/new", {**NEW_CYCLE, "act": "open"}
        yield "move a date", who, f"/cycles/{CYCLE}/calendar/reissue", {**ANOTHER_DATE, "act": "confirm"}


FLOWS: Final = tuple(_flows())


@pytest.fixture
def log() -> Iterator[io.StringIO]:
    """The product's log; what was set before comes back afterwards."""
    root, before = logging.getLogger(), structlog.get_config()
    handlers, level = root.handlers[:], root.level
    stream = io.StringIO()
    configure_logging(Settings(), stream)
    yield stream
    structlog.reset_defaults()
    structlog.configure(**before)
    root.handlers[:] = handlers
    root.setLevel(level)


def lines(log: io.StringIO) -> list[dict[str, Any]]:
    found = [json.loads(line) for line in log.getvalue().splitlines()]
    log.truncate(0)
    log.seek(0)
    return found


def test_there_are_as_many_attempts_as_the_plan_of_tests_asks() -> None:
    assert len(FLOWS) >= 50
    assert len({(name, who) for name, who, *_rest in FLOWS}) >= 50


def test_every_attempt_is_refused_changes_nothing_and_is_logged_without_a_name(
    permission_site: PermissionSite, log: io.StringIO
) -> None:
    wrong = []
    for name, who, address, form in FLOWS:
        where = address(permission_site) if callable(address) else address
        typed = form(permission_site) if callable(form) else form
        answer = permission_site.ask(who, "POST", where, typed)
        told = [line for line in lines(log) if line["event"] == "access_denied"]
        if answer.status_code not in REFUSED:
            wrong.append(f"{name} as {who}: {answer.status_code}")
        if permission_site.has_changed():
            permission_site.restore()
            wrong.append(f"{name} as {who}: something was written")
        if len(told) != 1 or told[0]["level"] != "warning" or "actor" not in told[0] or not told[0]["endpoint"]:
            wrong.append(f"{name} as {who}: told as {told}")
        if any(word in json.dumps(told, ensure_ascii=False) for word in ("wall-", "คน ", "reason=x", "หน้า")):
            wrong.append(f"{name} as {who}: a name in {told}")

    assert wrong == [], "\n".join(wrong)


@pytest.mark.parametrize(
    "whom", ["wall-home-system_admin", "wall-far-governor", "wall-home-deputy_governor", "nobody", "system"]
)
def test_work_is_handed_to_nobody_who_may_not_do_it(
    permission_site: PermissionSite, log: io.StringIO, whom: str
) -> None:
    own = permission_site.tasks[GOVERNOR, "own"]

    permission_site.ask(GOVERNOR, "POST", f"/tasks/{own}/hand-over", {"colleague": whom, "reason": "x"})

    assert permission_site.product.engine.task(own).assignee == "wall-home-governor"
    assert [line["code"] for line in lines(log) if line["event"] == "access_denied"] == ["no_colleague"]


@pytest.mark.parametrize("asked", ["system_admin@TH", "governor@TH-81", "governor@TH-52#1"])
def test_signing_in_chooses_no_position_that_one_has_not(permission_site: PermissionSite, asked: str) -> None:
    client = permission_site.product.app.test_client()
    page = client.get("/sign-in").text
    token = page.split('name="csrf-token" content="')[1].split('"')[0]
    form = {"person": "wall-home-agency", "capacity": asked, "csrf_token": token}

    assert client.post("/demo/switch", data=form).status_code == 303
    assert client.get("/operations").status_code == 403
    assert client.get(f"/plans/{KRABI}").status_code == 404


def test_a_plan_that_is_finished_takes_nothing_more(permission_site: PermissionSite) -> None:
    before = permission_site.dump()

    upload = permission_site.ask(PLANNER, "POST", f"/plans/{FINISHED}/files", a_file())
    permission_site.ask(PLANNER, "POST", f"/plans/{FINISHED}/files/{permission_site.files['decided']}/remove", {})

    assert upload.status_code == 422
    assert permission_site.dump() == before


def test_steps_are_done_in_their_order_and_once(permission_site: PermissionSite) -> None:
    engine, planner = permission_site.product.engine, Actor("wall-home-province_strategy")
    first = permission_site.product.task(LAMPANG, "work_plan")
    engine.claim(first.id, planner)
    later = str(int(first.id) + 100_000)
    known = {found.id for found in engine.tasks(business_key=LAMPANG)}

    assert permission_site.ask(PLANNER, "POST", f"/tasks/{later}/complete", {"v:note": "x"}).status_code == 404
    typed = {"v:note": "แผนงาน", "v:questions": "ข้อมูล"}
    assert permission_site.ask(PLANNER, "POST", f"/tasks/{first.id}/complete", typed).status_code == 303
    opened = {found.id for found in engine.tasks(business_key=LAMPANG)} - known
    again = permission_site.ask(PLANNER, "POST", f"/tasks/{first.id}/complete", typed)
    assert again.status_code == 409
    assert {found.id for found in engine.tasks(business_key=LAMPANG)} - known == opened


def test_who_lost_the_position_while_the_page_was_open_finishes_nothing(
    permission_site: PermissionSite, log: io.StringIO
) -> None:
    own = permission_site.tasks["expired-governor", "own"]

    answer = permission_site.ask("expired-governor", "POST", f"/tasks/{own}/complete", {"v:note": "x"})

    assert answer.status_code == 404
    assert permission_site.product.engine.task(own).completed_by is None
    assert "access_denied" in {line["event"] for line in lines(log)}
