"""Administrators are notified of unassignable or stuck tasks, and can reassign them."""

from __future__ import annotations

import re
from html import unescape

import pytest
from lxml import html
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM, Task
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.owner_notifications import set_closed
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.organization.custom_cases import NewCase, start_case
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment
from tests.support.engine.bpmn import Builder, process
from tests.support.processes.statutory_step import FIRST, SECOND, files_of, statutory_process_files
from tests.support.processes.unassigned import as_earlier_releases
from tests.support.product import Product
from tests.support.web import GOVERNOR, Browser

ADMIN, DESK, WHY = "system_admin@TH", "province_strategy@TH-52", "ผู้รับผิดชอบย้ายไปแล้ว"


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    return shared_product


@pytest.fixture
def admin(product: Product) -> Browser:
    return product.browser(FIRST, ADMIN)


def _started(product: Product, key: str, **values: object) -> str:
    with as_earlier_releases(), product.engine.unit_of_work() as uow:
        run = start_case(uow, NewCase(key, "ไปราชการ", "TH-52"), values=values).id
    product.engine.run_due()
    return run


def _waiting(product: Product, key: str, who: object, **whose: str) -> Task:
    product.engine.deploy(
        files_of(process(key).start().user_task("do", name=f"ตรวจ {key}", form="decide", **whose).end())
    )
    return product.engine.tasks(instance_id=_started(product, key, who=who))[0]


def _give(admin: Browser, task: Task) -> str:
    """Return the link of “Stuck” that gives a task to somebody, if it has one."""
    found = re.search(rf'href="([^"]+/give\?task={task.id})"', admin.get("/operations").text)
    return unescape(found[1]) if found else ""


@pytest.mark.parametrize(
    ("key", "who", "whose", "told"),
    [
        ("given", "ghost", {"assignee": "=who"}, "บุคคลที่ระบุไว้"),
        ("named", "ghost", {"users": "=who", "groups": "=none"}, "บุคคลที่ระบุไว้"),
        ("empty", None, {"groups": "=who"}, "ไม่มีตำแหน่งผู้รับผิดชอบ"),
        ("wrong", "governor@TH-XX", {"groups": "=who"}, "ไม่มีตำแหน่ง “governor@TH-XX”"),
    ],
)
@pytest.mark.parametrize("to_a_person", [False, True])
def test_a_task_of_nobody_is_told_and_given_to_a_position_or_a_person(
    product: Product, admin: Browser, *, key: str, who: object, whose: dict[str, str], told: str, to_a_person: bool
) -> None:
    task, clerk = _waiting(product, key, who, **whose), product.holder(DESK).actor.id
    assert re.search(f"“ตรวจ {key}” ไม่ถึงผู้ใด[^<]*{told}", admin.get("/notifications").text)
    address = _give(admin, task)

    given = admin.post(address, {"reason": WHY} | ({"person": clerk} if to_a_person else {"position": DESK}))

    now = product.engine.task(task.id)
    assert (given.status_code, now.candidate_groups[-1], now.assignee) == (303, DESK, clerk if to_a_person else None)
    assert not _give(admin, task)
    product.engine.complete(task.id, {}, product.holder(DESK).actor)


def test_what_is_wrong_is_told_and_a_task_that_has_its_people_stays_theirs(product: Product, admin: Browser) -> None:
    task = _waiting(product, "asked", "ghost", users="=who", groups="=none")
    address = _give(admin, task)
    assert "ghost" in admin.get("/operations").text

    for sent, field in (
        ({"reason": WHY}, "position"),
        ({"reason": WHY, "position": "governor@TH-XX"}, "position"),
        ({"reason": WHY, "position": "auditor@TH"}, "position"),
        ({"reason": WHY, "position": DESK, "person": SECOND}, "person"),
        ({"position": DESK}, "reason"),
    ):
        refused = admin.post(address, sent)
        assert (refused.status_code, re.findall(r'"field-error" id="(\w+)-error', refused.text)) == (422, [field])
        assert sent.get("reason", "") in refused.text
    for position in (DESK, "governor@TH-52"):
        admin.post(address, {"reason": WHY, "position": position})

    assert product.engine.task(task.id).candidate_groups == (DESK,)


def test_the_task_of_a_closed_account_goes_back_to_its_position(product: Product, admin: Browser) -> None:
    task = _waiting(product, "closed", SECOND, assignee="=who", groups=ADMIN)
    assert not _give(admin, task)
    with product.engine.unit_of_work() as uow:
        uow.session.execute(update(Account).where(Account.person_id == SECOND).values(disabled_at=uow.now))

    admin.post(_give(admin, task), {"position": DESK})

    now = product.engine.task(task.id)
    assert (now.assignee, now.candidate_groups) == (None, (ADMIN,))


def test_who_can_appoint_is_told_at_once_when_a_closed_account_leaves_tasks_to_nobody(product: Product) -> None:
    position = "province_office_head@TH-52"
    head, clerk, governor = (product.holder(one).actor.id for one in (position, DESK, "governor@TH-52"))
    _waiting(product, "offered", position, groups="=who")
    _waiting(product, "his", head, assignee="=who")
    _waiting(product, "shared", head, users="=who", groups=DESK)

    def told(person: str) -> set[str]:
        bell = product.browser(person).get("/notifications").text
        return set(re.findall("“ตรวจ (offered|his|shared|later|named_later)” ไม่ถึงผู้ใด[^<]*ปิดแล้ว", bell))

    with product.engine.unit_of_work() as uow:
        account = uow.session.scalars(select(Account).where(Account.person_id == head)).one()
        set_closed(uow, account, closed=True, by=FIRST, reason=WHY, demo=True)

    assert (told(FIRST), told(governor), told(clerk)) == ({"his", "offered"}, {"offered"}, set())

    product.clock.advance(days=1)  # of one position it is told once a day
    _waiting(product, "later", position, groups="=who")
    _waiting(product, "named_later", head, assignee="=who")
    _waiting(product, "shared", head, users="=who", groups=DESK)

    assert (told(FIRST), told(governor)) == ({"his", "offered", "later", "named_later"}, {"offered", "later"})


def test_it_is_told_when_the_last_holder_leaves_whose_account_is_open(product: Product) -> None:
    position, other = "province_strategy@TH-50", product.holder("deputy_governor@TH-50").actor.id
    with product.engine.unit_of_work() as uow:
        appoint(uow.session, other, position, start=uow.now, actor=SYSTEM, now=uow.now)
        uow.session.execute(update(Account).where(Account.person_id == other).values(disabled_at=uow.now))
    _waiting(product, "stayed", position, groups="=who")
    assert "“ตรวจ stayed”" not in product.browser(FIRST).get("/notifications").text
    product.clock.advance(minutes=1)

    with product.engine.unit_of_work() as uow:
        leaving = select(PositionAppointment.id).where(
            PositionAppointment.position == position, PositionAppointment.person_id != other
        )
        for held in uow.session.scalars(leaving).all():
            end_appointment(uow.session, held, end=uow.now, reason="ย้าย", actor=SYSTEM)
    product.engine.run_due()

    assert re.search("“ตรวจ stayed” ไม่ถึงผู้ใด[^<]*ปิดแล้ว", product.browser(FIRST).get("/notifications").text)


def test_no_administrator_says_who_does_a_step_of_the_law(product: Product, admin: Browser) -> None:
    files = statutory_process_files()
    by_value = files["plan.bpmn"].replace(GOVERNOR.encode(), b"=who", 1)
    product.engine.deploy(files | {"plan.bpmn": by_value})
    (task,) = product.engine.tasks(instance_id=_started(product, "plan"))

    refused = admin.post(_give(admin, task), {"reason": WHY, "position": ADMIN})

    assert (refused.status_code, product.engine.task(task.id).candidate_groups) == (422, ())


def test_an_incident_reaches_administrators_and_its_like_once_an_hour(product: Product, admin: Browser) -> None:
    def told() -> int:
        _started(product, "failing", days=None)
        with product.engine.reading() as read:
            return sum(one.kind is MessageKind.STUCK for one in list_notifications(read.session, FIRST))

    forking = process("failing").start().exclusive("long").flow_if("= days > 5").end("yes")
    product.engine.deploy(forking.at("long").otherwise().end("no").file())

    assert [told(), told()] == [1, 1]
    product.clock.advance(hours=1)
    assert told() == 2
    assert "ติดขัด" in (said := product.browser(FIRST, ADMIN).get("/notifications").text)
    assert "สูตร" in said


def _with_new_steps(key: str, *, new: bool) -> Builder:
    def step(built: Builder, name: str) -> Builder:
        return built.user_task(name, name=f"ขั้น {name}", groups=DESK, form="decide")

    built = step(process(key).start(), "ask")
    if new:
        step(step(built, "always").exclusive("much").flow_if("= much = true"), "sometimes").exclusive("joined")
        built.at("much").otherwise().to("joined").at("joined")
    step(built, "sign")
    if new:
        step(built, "later")
    built.exclusive("again").flow_if("= again = true").to("ask")
    return built.at("again").otherwise().end()


def test_a_move_tells_of_new_steps_whose_place_a_run_has_passed(product: Product) -> None:
    (old,) = product.engine.deploy(files_of(_with_new_steps("moving", new=False))).definitions
    _early, late = _started(product, "moving"), _started(product, "moving")
    product.engine.complete(product.engine.tasks(instance_id=late)[0].id, {})
    product.engine.deploy(files_of(_with_new_steps("moving", new=True)))

    shown = product.browser(FIRST, ADMIN).get(f"/processes/{old.id}/migrate").text

    assert re.findall("data-passed.*?“ขั้น (\\w+)”", shown) == ["always", "sometimes"]


def test_no_page_calls_a_matter_a_plan(product: Product, admin: Browser) -> None:
    task = _waiting(product, "worded", None, groups="=who")
    newer = _waiting(product, "worded", None, groups=DESK)
    run, version = f"/processes/instances/{task.instance_id}", f"/processes/{task.definition_id}"
    assert newer.definition_id != task.definition_id

    for address in (run, f"{run}/repair", version, f"{version}/migrate", f"{version}/moved", _give(admin, task)):
        (main,) = html.fromstring(product.browser(FIRST, ADMIN).get(address).text).xpath("//main")
        assert re.findall(r"\S*แผน(?!ภาพ|หรือเรื่อง)\S*", main.text_content()) == [], address
