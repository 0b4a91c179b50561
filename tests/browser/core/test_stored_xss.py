"""Stored XSS payloads are displayed as text, run no script and cause no Content Security Policy violation.

A year at half-time with all its words replaced by attacks is looked at in real Chromium, by everybody who would see it.
"""

from __future__ import annotations

import gzip
import json
import logging
import re
from collections.abc import Iterator
from dataclasses import dataclass, field

import pytest
from flask import Flask
from playwright.sync_api import Browser, BrowserContext, Page, expect
from sqlalchemy import text

from saanphaen.engine import Actor, HandlerContext, Ports, ProcessEngine, open_database
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.organization.accounts.demo import create_demo_accounts
from saanphaen.workflows import install
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.simulation.replay import fy2570
from saanphaen.workflows.simulation.replay.people import office_holder
from tests.support.clock import ManualClock
from tests.support.engine.bpmn import process
from tests.support.pages.browser import served
from tests.support.security.xss_payloads import ATTACKS, PayloadWriter
from tests.support.speedups.sampling import IN_FULL, rounds
from tests.support.web import Browser as Client
from tests.upgrades import planning
from tests.upgrades.build import RELEASES

pytestmark = pytest.mark.browser

SCENES = 66  # dates were re-issued, hearings held, remarks answered
CYCLE = fy2570.CYCLE
PLANNER = "province_strategy@TH-52"
BY_ORDER = "demo-th52-deputy"  # a person who acts for the governor: the number of the order stands beside the name
MORE_PAGES = rounds(2, 6)  # found by links, beside those that are named
PLAN = f"/plans/{CYCLE}/TH-52"
TABS = ("documents", "history", "remarks", "consultations", "data", "diagram", "dates")
# In short, a part that both kinds of plans have alike is opened at one of them.
OF_A_PROVINCE = [tab for tab in TABS if IN_FULL or tab != "diagram"]
OF_A_CLUSTER = [tab for tab in TABS if IN_FULL or tab not in {"documents", "remarks", "dates"}]
NAMED = {
    "province_strategy@TH-52": (
        "/tasks",
        "/notifications",
        "/sessions",
        "/my-data",
        *(f"{PLAN}?tab={tab}" for tab in OF_A_PROVINCE),
    ),
    "nesdc@TH": (
        "/tasks",
        "/plans",
        f"/cycles/{CYCLE}",
        f"/cycles/{CYCLE}/steps",
        f"/cycles/{CYCLE}/calendar",
        "/cycles/new",
        *(f"/plans/{CYCLE}/NU1?tab={tab}" for tab in OF_A_CLUSTER),
        f"/plans/{CYCLE}/NU1?tab=diagram&instance=0",  # An unknown instance gives the plan's own diagram.
    ),
    "system_admin@TH": ("/processes", "/processes/deploy", "/operations", "/users", "/rights", "/privacy"),
    "governor@TH-52": ("/tasks", "/notifications", "/plans"),
    BY_ORDER: ("/tasks",),
}
ON_NO_PAGE = (
    "bpm_deployment.note",
    "clock_clock.name",
    "note_notification unit",  # a code, by which the name is looked up
)
# Runs before any script of a page: notes what an attack would do and what the browser refused.
WATCH = r"""
window.hits = []; window.refused = [];
window.hit = (tag) => window.hits.push(tag);
for (const name of ["alert", "confirm", "prompt"]) window[name] = () => window.hits.push(name);
document.addEventListener("securitypolicyviolation", (event) =>
  window.refused.push(`${event.violatedDirective} ${event.blockedURI} ${event.sourceFile}:${event.lineNumber}`));
"""
LOOK = r"""() => ({
  hits: window.hits, refused: window.refused,
  live: [...document.querySelectorAll("[data-hit], [onerror], [onload], [srcdoc], base, iframe, object, embed")]
    .map((found) => found.outerHTML.slice(0, 200)),
  links: [...document.querySelectorAll("a[href], form[action], [src]")]
    .flatMap((found) => [found.href, found.action, found.src].filter((value) => typeof value === "string"))
    .filter((address) => !address.startsWith(location.origin) && !/^https?:..bpmn\.io.$/.test(address)),
  text: document.documentElement.textContent + [...document.querySelectorAll("input, textarea, option, [title], [aria-label]")]
    .map((found) => `${found.value ?? ""} ${found.title} ${found.ariaLabel ?? ""} ${found.placeholder ?? ""}`).join(" "),
})"""


# A form with every kind of word that a form can have.
_FORM = {
    "id": "worded",
    "components": [
        {"type": "text", "text": "คำชี้แจง"},
        {"type": "textfield", "key": "a", "label": "ข้อความ", "description": "คำอธิบาย"},
        {"type": "datetime", "subtype": "date", "key": "b", "dateLabel": "วันที่"},
    ],
    "saanphaen": {"submitLabel": "ส่ง"},
}
_REMARKS = """INSERT INTO plan_observation (document_id, unit, body, text, owner, due_fiscal_year, state, raised_at, proof, closed_in, closed_at)
SELECT d.id, d.unit, 'cabinet', 'ข้อสังเกต', 'province_strategy@TH-52', 2570, s.state, c.started, '', s.edition, CASE WHEN s.edition THEN c.started END
FROM plan_document d, (SELECT min(started_at) AS started FROM bpm_process_instance) c,
  (SELECT 'open' AS state, NULL AS edition UNION ALL SELECT 'closed', 1) s
WHERE d.unit = 'TH-52'"""
_CARRYINGS = """INSERT INTO plan_carrying (observation_id, document_id, why, reason, actor, capacity, at)
SELECT id, document_id, 'drafters', 'เหตุผล', 'system', '', raised_at FROM plan_observation"""
_DEADLINE_REMARKS = """INSERT INTO clock_event (clock_id, at, kind, actor, capacity, reason, order_ref)
SELECT clock_id, at, 'remarked', actor, capacity, 'เหตุผล', 'คำสั่ง' FROM clock_event WHERE kind = 'opened'"""
_SENDINGS = """INSERT INTO plan_sending (document_id, edition_number, edition_hash, process_id, element_id, missing, reason, actor, capacity, at)
SELECT d.id, 1, '', 'provincial-plan', '', '', 'เหตุผล', 'system', '', (SELECT min(started_at) FROM bpm_process_instance)
FROM plan_document d WHERE d.unit = 'TH-52'"""


@pytest.fixture(scope="module")
def poison() -> PayloadWriter:
    """What was put where."""
    return PayloadWriter()


@pytest.fixture(scope="module")
def app(tmp_path_factory: pytest.TempPathFactory, poison: PayloadWriter) -> Iterator[Flask]:
    """The product on a year whose words are all attacks."""
    folder = tmp_path_factory.mktemp("poisoned")
    path = folder / "year.db"
    path.write_bytes(gzip.decompress((RELEASES / "0.1.0" / "planning.db.gz").read_bytes()))
    url = f"sqlite:///{path}"
    database = open_database(url)
    told = json.loads((RELEASES / "0.1.0" / "manifest.json").read_text("utf-8"))
    planning.upgrade(url)
    planning.go_on(url, told["planning"]["played"], SCENES)
    clock = ManualClock(planning.scenes_of(url, fy2570.script())[SCENES - 1].at)
    _break_things(url, clock)
    engine = install.open_engine(url, clock=clock)
    create_demo_accounts(engine)
    _tell_people(engine)
    settings = Settings(database_url=url, data_dir=folder, secret_key="k" * 40, demo=True)
    _sign_in_from_odd_browsers(create_app(settings, engine=engine, people=OrganizationDirectory()), engine)
    engine.close()
    with database.begin() as connection:
        connection.execute(text(_REMARKS))
        connection.execute(text(_CARRYINGS))
        connection.execute(text(_SENDINGS))
        connection.execute(text(_DEADLINE_REMARKS))
        poison.tables(connection)
        poison.files(connection)
        connection.execute(text("UPDATE plan_document SET url = :url"), {"url": "javascript:hit('address')"})
    database.dispose()
    engine = install.open_engine(url, clock=clock)  # which knows nothing of before
    yield create_app(settings, engine=engine, people=OrganizationDirectory())
    engine.close()


def _break_things(url: str, clock: ManualClock) -> None:
    """Leave incidents whose words come from the failure, and a run that was stopped with a reason."""

    def broken(context: HandlerContext) -> dict[str, object]:
        raise RuntimeError(str(context.variables["words"]))

    engine = ProcessEngine.open(url, clock=clock, ports=Ports(handlers={"act": broken}))
    engine.deploy(process("broken", "พัง").start().service_task("act", "act", retries="1").end().file(), note="หมายเหตุ")
    worded = process("worded", "คำ").start().user_task("fill", groups=PLANNER, form="worded").end()
    engine.deploy(worded.file() | {"worded.form": json.dumps(_FORM).encode()})
    task = engine.tasks(instance_id=engine.start("worded").id)[0]
    engine.claim(task.id, Actor(_person(engine, PLANNER), groups=[PLANNER]))
    logging.disable(logging.CRITICAL)
    for number in range(len(ATTACKS)):
        engine.start("broken", {"words": ATTACKS[number].replace("TAG", f"x{number}"), ATTACKS[number]: 1}, "case")
    logging.disable(logging.NOTSET)
    stopped = engine.start("broken", {"words": "x"})
    engine.suspend(stopped.id, reason=ATTACKS[0])
    engine.close()


def _person(engine: ProcessEngine, office: str) -> str:
    return office_holder(engine, office, engine.clock.now()).actor.id if "@" in office else office


def _tell_people(engine: ProcessEngine) -> None:
    """Tell everybody of a task that is due, so that each has a message of words."""
    tasks = engine.tasks(limit=40)
    with engine.unit_of_work() as uow:
        for office in NAMED:
            person = _person(engine, office)
            notices = [
                Notice(
                    person_id=person,
                    kind=MessageKind.OVERDUE,
                    key=f"poison-{number}",
                    facts={
                        "clock": 1,
                        "task_id": task.id,
                        "name": task.name,
                        "process_id": task.process_id,
                        "element_id": task.element_id,
                        "business_key": task.business_key,
                        "unit": "TH-52",
                        "due": uow.now.isoformat(),
                        "rung": 1,
                        "working_days_late": 1,
                        "as": "owner",
                        "group": office,
                        "assignee": None,
                        "late_seconds": 0,
                    },
                )
                for number, task in enumerate(tasks)
            ]
            notify(uow.session, notices, now=uow.now)


def _sign_in_from_odd_browsers(app: Flask, engine: ProcessEngine) -> None:
    person = office_holder(engine, PLANNER, engine.clock.now()).actor.id
    for attack in ATTACKS:
        client = Client(app.test_client())
        client.client.environ_base["HTTP_USER_AGENT"] = attack.replace("\x0b", " ")
        client.post("/demo/switch", {"person": person, "capacity": ""})


@pytest.fixture(scope="module")
def site(app: Flask) -> Iterator[str]:
    """Where it is served."""
    with served(app) as url:
        yield url


def _context(chromium: Browser, app: Flask, site: str, office: str) -> BrowserContext:
    """Return a browser that is signed in as who holds an office, or as a person."""
    engine = app.extensions["saanphaen"].engine
    client = Client(app.test_client())
    person = _person(engine, office)
    assert client.post("/demo/switch", {"person": person, "capacity": ""}).status_code == 303
    cookie = client.client.get_cookie("saanphaen")
    assert cookie is not None
    context = chromium.new_context(viewport={"width": 1280, "height": 800}, locale="th-TH", reduced_motion="reduce")
    context.add_cookies([{"name": "saanphaen", "value": cookie.value, "url": site}])
    context.add_init_script(WATCH)
    return context


def _inside(app: Flask, office: str) -> Iterator[str]:
    """Yield pages whose addresses have numbers: tasks of an office, versions, runs and incidents for administrators."""
    engine = app.extensions["saanphaen"].engine
    for task in engine.tasks(candidate_groups=[office], limit=4):
        yield f"/tasks/{task.id}"
        yield f"/tasks/{task.id}?detail=all"
    if office == "system_admin@TH":
        for key in ("provincial-plan", "consultation", "planning-cycle"):
            (run, *_others) = engine.instances(process_id=key, limit=1)
            version, running = f"/processes/{run.definition_id}", f"/processes/instances/{run.id}"
            # In short each diagram is drawn once.
            drawn = f"{version}?view=diagram"
            yield from [drawn, running] if IN_FULL else [drawn if key == "provincial-plan" else running]
            yield f"{version}/history"
            if key == "provincial-plan":
                yield version
                yield f"{version}?call="  # By default, the page draws the consultation that its current stage calls.
        (incident, *_others) = engine.incidents(limit=1)
        yield f"/operations/{incident.id}"
        yield f"/processes/instances/{incident.instance_id}"


def _kinds(page: Page, site: str) -> dict[str, str]:
    """Return the links of a page, one of each kind."""
    found: dict[str, str] = {}
    for address in page.evaluate("[...document.querySelectorAll('a[href]')].map((one) => one.href)"):
        place = address.removeprefix(site).partition("#")[0]
        if address.startswith(site) and not re.match(r"/static|/sign|.*\.bpmn|.*/files/", place):
            found.setdefault(re.sub(r"\d+", "0", place.partition("?")[0]), place)
    return found


@dataclass
class Seen:
    """What the people of an office saw: attacks as text, and anything that an attack did, by page."""

    tags: set[str] = field(default_factory=set)
    done: list[str] = field(default_factory=list)
    pages: int = 0


def _look(page: Page, address: str, seen: Seen) -> None:
    """Use a page a little and note what there is of attacks."""
    for diagram in page.locator("[data-diagram]:visible").all():
        diagram.scroll_into_view_if_needed()
        expect(diagram).to_have_attribute("data-state", re.compile("ready|failed"))  # one has no drawing
    page.keyboard.press("Tab")
    for box in page.locator("main a:visible").all()[: rounds(1, 3)]:
        box.hover(force=True)
    told = page.evaluate(LOOK)
    seen.done += [f"{address}: {kind}: {told[kind]}" for kind in ("hits", "refused", "live", "links") if told[kind]]
    seen.tags |= set(re.findall(r"s\d+a\d+z", told["text"]))
    seen.pages += 1


def _walk(context: BrowserContext, app: Flask, site: str, office: str) -> Seen:
    page, seen = context.new_page(), Seen()
    page.on("dialog", lambda dialog: (seen.done.append(f"dialog: {dialog.message}"), dialog.dismiss()))
    page.on("pageerror", lambda error: seen.done.append(f"error: {error}"))
    named = [*NAMED[office], *_inside(app, office)]
    todo, met = {address: address for address in named}, set(named)
    while todo and seen.pages < len(named) + MORE_PAGES:
        address = todo.pop(next(iter(todo)))
        answer = page.goto(f"{site}{address}")
        assert answer is not None
        assert answer.status < 500, address
        _look(page, address, seen)
        for kind, place in _kinds(page, site).items():
            if kind not in met:
                met.add(kind)
                todo[kind] = place
    return seen


@pytest.fixture(scope="module")
def walked(chromium: Browser, app: Flask, site: str) -> dict[str, Seen]:
    """What each office saw."""
    found = {}
    for office in NAMED:
        context = _context(chromium, app, site, office)
        found[office] = _walk(context, app, site, office)
        context.close()
    return found


def test_pages_show_attacks_as_text_and_run_nothing(walked: dict[str, Seen]) -> None:
    """The policy has nothing to refuse either: what it refuses was markup already."""
    assert [line for seen in walked.values() for line in seen.done] == []


def test_every_attack_was_seen_in_every_kind_of_text(walked: dict[str, Seen], poison: PayloadWriter) -> None:
    """Nobody can be attacked by what no page shows; once a page shows it, it has to be taken off the list."""
    found: dict[str, set[int]] = {source: set() for source in poison.sources}
    for tag in set().union(*(seen.tags for seen in walked.values())):
        source, _, attack = tag[1:-1].partition("a")
        found[poison.sources[int(source)]].add(int(attack))

    unseen = {source: len(ATTACKS) - len(attacks) for source, attacks in found.items() if len(attacks) < len(ATTACKS)}
    assert unseen == dict.fromkeys(ON_NO_PAGE, len(ATTACKS))


def test_a_diagram_opened_by_itself_runs_nothing(chromium: Browser, app: Flask, site: str) -> None:
    context = _context(chromium, app, site, PLANNER)
    page = context.new_page()

    page.goto(f"{site}/plans/{CYCLE}/TH-52/diagram.bpmn")

    assert page.evaluate("window.hits") == []
    context.close()
