"""A small office for the tests of the pages: an engine, five people, one process of two steps, and signed-in browsers."""

from __future__ import annotations

import datetime as dt
import io
import json
import re
import secrets
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from typing import Any, cast

from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy.orm import Session
from typing_extensions import override
from werkzeug.datastructures import FileStorage, MultiDict
from werkzeug.test import TestResponse, encode_multipart

from saanphaen.engine import SYSTEM, BatchedMigrations, Ports, ProcessEngine, Task
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.http.cookies import COOKIE_NAME
from saanphaen.web.core.http.csrf_tokens import token_signer
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.web.core.users.directory_port import (
    Colleague,
    DayCounter,
    DemoPerson,
    DemoUnit,
    Directory,
    PeopleSearchResults,
)
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.workflows.organization.people_search import Among
from tests.support.clock import ManualClock
from tests.support.engine.bpmn import process
from tests.support.organization.enrolment import skip_enrolment

PASSWORD = "ดอกฝ้าย ลำปาง 2569"
MORNING = "2026-11-24T02:30:00+00:00"  # Tuesday 09:30 in Bangkok
PLANNERS = "province_strategy@TH-52"
GOVERNOR = "governor@TH-52"
LAMPHUN = "province_strategy@TH-51"
TITLES = {
    PLANNERS: "กลุ่มงานยุทธศาสตร์ฯ จังหวัดลำปาง",
    GOVERNOR: "ผู้ว่าราชการจังหวัดลำปาง",
    LAMPHUN: "กลุ่มงานยุทธศาสตร์ฯ จังหวัดลำพูน",
    "system_admin@TH": "ผู้ดูแลระบบ",
}
PEOPLE = {
    "somchai": ("สมชาย ใจดี", (PLANNERS,)),
    "pim": ("พิมพ์ใจ แสงทอง", (PLANNERS, GOVERNOR)),  # she also stands in for the governor
    "wichai": ("วิชัย คำปัน", (GOVERNOR,)),
    "lamphun": ("อรทัย วงศ์เรือน", (LAMPHUN,)),
    "admin": ("ผู้ดูแล ระบบ", ("system_admin@TH",)),
}
DRAFT_FORM = {
    "type": "default",
    "id": "draft",
    "components": [
        {"type": "text", "text": "ร่างแผนของ {{unit_name}}"},
        {"type": "textfield", "key": "title", "label": "ชื่อแผน", "validate": {"required": True}},
        {
            "type": "number",
            "key": "budget",
            "label": "งบประมาณ",
            "decimalDigits": 2,
            "appearance": {"suffixAdorner": "บาท"},
        },
        {"type": "datetime", "subtype": "date", "key": "meeting", "dateLabel": "วันประชุม"},
        {"type": "checkbox", "key": "changed", "label": "สาระสำคัญเปลี่ยน"},
        {
            "type": "textarea",
            "key": "why",
            "label": "เปลี่ยนเพราะอะไร",
            "validate": {"required": True},
            "conditional": {"hide": "=changed != true"},
        },
    ],
    "saanphaen": {"submitLabel": "ส่งร่าง"},
}
DECIDE_FORM = {
    "type": "default",
    "id": "decide",
    "components": [
        {"type": "textarea", "key": "comment", "label": "เหตุผล"},
        {
            "type": "radio",
            "key": "outcome",
            "label": "ผลการพิจารณา",
            "values": [
                {"label": "เห็นชอบ", "value": "approve"},
                {"label": "ส่งกลับแก้ไข", "value": "return", "reasonRequired": True},
            ],
        },
    ],
}


DECIDE_FILE = ("decide.form", json.dumps(DECIDE_FORM).encode())


def plan_diagram(name: str = "จัดทำแผน", *, form: str = "decide") -> bytes:
    """Write a process in which the governor decides on a plan."""
    plan = process("plan", name).start().user_task("decide", name="พิจารณาแผน", groups=GOVERNOR, form=form).end()
    return plan.xml()


def _shape(element: str, x: int, width: int, height: int) -> str:
    bounds = f'<dc:Bounds x="{x}" y="{140 - height // 2}" width="{width}" height="{height}"/>'
    return f'<di:BPMNShape id="{element}_shape" bpmnElement="{element}">{bounds}</di:BPMNShape>'


def _line(flow: str, start: int, end: int) -> str:
    ends = "".join(f'<dw:waypoint x="{x}" y="140"/>' for x in (start, end))
    return f'<di:BPMNEdge id="{flow}_line" bpmnElement="{flow}">{ends}</di:BPMNEdge>'


# The builder draws nothing; the viewer needs a drawing.
_SHAPES = [("start", 100, 36, 36), ("draft", 180, 100, 80), ("decide", 320, 100, 80), ("end", 460, 36, 36)]
_LINES = [("start_to_draft_0", 136, 180), ("draft_to_decide_1", 280, 320), ("decide_to_end_2", 420, 460)]
_DRAWN = (
    '<di:BPMNDiagram xmlns:di="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC"'
    ' xmlns:dw="http://www.omg.org/spec/DD/20100524/DI" id="diagram"><di:BPMNPlane id="plane" bpmnElement="plan">'
    f"{''.join(_shape(*place) for place in _SHAPES)}{''.join(_line(*way) for way in _LINES)}</di:BPMNPlane></di:BPMNDiagram>"
).encode()


@dataclass
class OfficeDirectory(Directory):
    """A fake directory of the office's people, in which every weekday is a working day."""

    people: dict[str, tuple[str, tuple[str, ...]]] = field(default_factory=lambda: dict(PEOPLE))

    @override
    def capacities_of(self, session: Session, person_id: str, at: dt.datetime) -> Sequence[Capacity]:
        groups = self.people.get(person_id, ("", ()))[1]
        return [self._capacity(group) for group in groups]

    @override
    def names_of(self, session: Session, person_ids: Collection[str]) -> dict[str, str]:
        return {person: self.people[person][0] for person in person_ids if person in self.people}

    @override
    def find_people(self, session: Session, text: str, among: Among, at: dt.datetime) -> PeopleSearchResults:
        colleagues = (self.find_choosable(session, person, among, at) for person in self.people)
        return PeopleSearchResults(tuple(colleague for colleague in colleagues if colleague and text in colleague.name))

    @override
    def find_choosable(self, session: Session, person_id: str, among: Among, at: dt.datetime) -> Colleague | None:
        name, positions = self.people.get(person_id, ("", ()))
        if person_id in among.without or not set(positions) & set(among.groups):
            return None
        return Colleague(person_id, name, TITLES[positions[0]])

    @override
    def group_title(self, session: Session, group: str) -> str:
        return TITLES.get(group, group)

    @override
    def group_titles(self, session: Session, groups: Collection[str]) -> dict[str, str]:
        return {group: TITLES.get(group, group) for group in groups}

    @override
    def capacity_title(self, session: Session, capacity: str) -> str:
        return TITLES.get(capacity, "")

    @override
    def day_counter(self, session: Session, now: dt.datetime) -> DayCounter:
        def count(due: dt.datetime | None, unit: str = "") -> int | None:
            if due is None:
                return None
            first, last = sorted((now.date(), due.date()))
            days = (first + dt.timedelta(days=n) for n in range(1, (last - first).days + 1))
            return sum(day.weekday() < 5 for day in days)

        return count

    @override
    def working_days(self, session: Session, start: dt.datetime, end: dt.datetime, unit: str) -> int:
        days = (start.date() + dt.timedelta(days=n) for n in range(1, (end.date() - start.date()).days + 1))
        return sum(day.weekday() < 5 for day in days)

    @override
    def demo_people(self, session: Session, at: dt.datetime) -> Sequence[DemoUnit]:
        listed = tuple(
            DemoPerson(person, name, TITLES[groups[0]], groups[0]) for person, (name, groups) in self.people.items()
        )
        return [DemoUnit("จังหวัดลำปาง", listed)]

    @staticmethod
    def _capacity(group: str) -> Capacity:
        role, unit = group.split("@")
        return Capacity(id=group, role=role, unit=unit, title=TITLES[group], groups=frozenset({group}))


@dataclass
class OfficeGroups:
    """Gives the engine all the groups of a person who acts under their bare name, as tests do."""

    directory: OfficeDirectory

    def groups_of(self, _session: object, actor: Any, _at: object) -> frozenset[str]:
        _name, groups = self.directory.people.get(actor.id, ("", ()))
        return frozenset(() if actor.capacity or actor.groups else groups)


class Office:
    """The application with its people, and what tests do often."""

    def __init__(self, database_url: str, *, demo: bool = False, **settings: Any) -> None:
        self.clock = ManualClock(MORNING)
        self.directory = OfficeDirectory()
        ports = Ports(identity=OfficeGroups(self.directory), duties=(BatchedMigrations(),))
        self.engine = ProcessEngine.open(database_url, clock=self.clock, ports=ports)
        settings.setdefault("ckan_hosts", frozenset())  # Generated form input must never reach a real host.
        app_settings = Settings(database_url=database_url, secret_key="k" * 40, demo=demo, **settings)
        self.app: Flask = create_app(app_settings, engine=self.engine, people=self.directory)
        with self.engine.unit_of_work(SYSTEM) as uow:
            for person in PEOPLE:
                service.create_account(
                    uow.session,
                    person_id=person,
                    login=person,
                    password_hash=hash_password(PASSWORD),
                    now=self.clock.now(),
                )
        self._deploy()

    def close(self) -> None:
        """Close the engine."""
        self.engine.close()

    def hire(self, person: str, name: str, *groups: str) -> None:
        """Give somebody positions and an account."""
        self.directory.people[person] = (name, groups)
        with self.engine.unit_of_work(SYSTEM) as uow:
            service.create_account(
                uow.session, person_id=person, login=person, password_hash=hash_password(PASSWORD), now=self.clock.now()
            )

    def start(self, key: str = "plan:TH-52", *, due: str | None = None, groups: str = PLANNERS) -> Task:
        """Start the process of a plan; returns its first task."""
        variables = {"unit_name": "จังหวัดลำปาง", "due": due, "who": groups}
        instance = self.engine.start("plan", variables, key)
        (task,) = self.engine.tasks(instance_id=instance.id)
        return task

    def taken(self, person: str = "somchai", **options: Any) -> Task:
        """Start the process; the first task is taken by a person."""
        return self.engine.claim(self.start(**options).id, person)

    def browser(self, person: str | None = None, *, capacity: str | None = None) -> Browser:
        """Open a browser, signed in as a person."""
        browser = Browser(self.app.test_client()) if person is None else new_browser(self.app)
        if person is not None:
            browser.sign_in(person)
        if capacity is not None:
            browser.post("/capacity", {"capacity": capacity})
        return browser

    def _deploy(self) -> None:
        plan = (
            process("plan", "จัดทำแผน")
            .start()
            .user_task("draft", name="ยกร่างแผน", groups="=who", due="=due", form="draft")
            .user_task("decide", name="พิจารณาแผน", groups=GOVERNOR, form="decide")
            .end()
        )
        drawn = plan.xml().replace(b"</bpmn:definitions>", _DRAWN + b"</bpmn:definitions>")
        forms = {f"{form['id']}.form": json.dumps(form).encode() for form in (DRAFT_FORM, DECIDE_FORM)}
        self.engine.deploy({"plan.bpmn": drawn, **forms})


def token_of(client: FlaskClient) -> str:
    """Return a client's CSRF token. The remote address keeps the page from listing the demo's people."""
    page = client.get("/sign-in", environ_overrides={"REMOTE_ADDR": "192.0.2.1"}).text
    return page.split('name="csrf-token" content="')[1].split('"')[0]


def new_browser(app: Flask) -> Browser:
    """Return a browser that already has a CSRF token, which saves rendering a page."""
    client = app.test_client()
    cookies = cast("Any", app.session_interface)
    if cookies.get_cookie_name(app) == COOKIE_NAME:
        client.set_cookie(COOKIE_NAME, cookies.get_signing_serializer(app).dumps({"csrf_token": secrets.token_hex(20)}))
    return Browser(client)


def _token_without_page(client: FlaskClient) -> str:
    """Return the CSRF token without rendering a page, and discard pending flash messages."""
    app: Any = client.application
    signing = app.session_interface.get_signing_serializer(app)
    cookie = client.get_cookie(COOKIE_NAME)
    is_valid, session_data = signing.loads_unsafe(cookie.value) if cookie is not None else (False, None)
    if cookie is None or not is_valid or "csrf_token" not in session_data:
        return token_of(client)
    if session_data.pop("_flashes", None):
        cookie.value = cookie.decoded_value = signing.dumps(session_data)
    return token_signer(app).dumps(session_data["csrf_token"])


@dataclass
class Browser:
    """A Flask client that sends the form token along, as a page does."""

    client: FlaskClient

    def get(self, path: str, **options: Any) -> TestResponse:
        """Open a page, and on a task page all details too, so that checks for leaks see all that can be loaded.

        `client.get` returns a task page as it first appears.
        """
        if re.fullmatch(r"/tasks/\d+", path):
            options.setdefault("query_string", {"detail": "all"})
        return self.client.get(path, **options)

    def post(self, path: str, data: dict[str, Any] | None = None, **options: Any) -> TestResponse:
        """Send a form."""
        return self.client.post(path, data={**(data or {}), "csrf_token": _token_without_page(self.client)}, **options)

    def sign_in(self, login: str, password: str = PASSWORD) -> None:
        """Sign in by password. An administrator skips the two-factor enrolment."""
        answer = self.post("/sign-in", {"login": login, "password": password})
        assert answer.status_code == 303, answer.text
        skip_enrolment(self.client.application, answer.location)

    def confirm(self, path: str, data: dict[str, Any] | None = None, **options: Any) -> TestResponse:
        """Submit a form, and confirm its effects on other people if the page asks."""
        response = self.post(path, data, **options)
        mark = response.text.partition('name="effects" value="')[2].partition('"')[0]
        return self.post(path, {**(data or {}), "effects": mark}, **options) if mark else response

    def deploy(
        self,
        *files: tuple[str, bytes],
        note: str = "ทดสอบ",
        version_tag: str = "",
        seen: int | None = None,
        grounds: str = "",
    ) -> TestResponse:
        """Upload diagrams and forms as the page for administrators does.

        With `single_administrator` they are in force at once, else they wait for a second person.
        """
        token = token_of(self.client)
        parts = MultiDict(
            [("v:note", note), ("v:version_tag", version_tag), ("v:grounds", grounds), ("csrf_token", token)]
        )
        if seen is not None:
            parts.add("seen", str(seen))
            parts.add("form_token", f"the page that showed {seen}")
        for name, data in files:
            parts.add("files", FileStorage(io.BytesIO(data), name))
        boundary, body = encode_multipart(parts)
        kind = f"multipart/form-data; boundary={boundary}"
        return self.client.post("/processes/deploy", data=body, content_type=kind)
