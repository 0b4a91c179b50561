"""A word that is planted in a request appears only for its readers, on every route and in every notification.

One installation holds a request in each state, each with its own word. The routes come from the URL map. The requester,
the approver and an administrator open every route. Everybody else opens those that showed a word, and a sample of the
others.
"""

import io
import re
import zipfile
from collections import defaultdict
from itertools import product as combinations
from types import SimpleNamespace

import pytest
from sqlalchemy import select

from saanphaen.engine import Actor, DiagramSteps, EngineTables
from saanphaen.web.notifications.calendar_feeds import FEED, lookup_hash
from saanphaen.workflows.deadlines.conversation.commands import add_comment
from saanphaen.workflows.deadlines.conversation.models import CaseFile, CaseNote
from saanphaen.workflows.deadlines.conversation.time_requests import request_time
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.overview import Cause
from saanphaen.workflows.notifications.preference_commands import add_address
from saanphaen.workflows.organization.custom_cases import withdraw_case
from saanphaen.workflows.processes.requests.marks import RequestResult, mark_end
from saanphaen.workflows.processes.requests.results import request_states
from saanphaen.workflows.simulation.replay.people import people
from tests.support.engine.bpmn import process
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.organization.demo_people import ADMIN, AUDITOR, DEPUTY, GOVERNOR, HEAD, PLANNER
from tests.support.processes.private_requests import (
    AGENCY,
    COLLEAGUE,
    FORM_FILES,
    PLANNERS,
    PlannersRequest,
    notified_facts,
    prepare_office,
)
from tests.support.speedups.sampling import is_sampled

HEADS = "province_office_head@TH-52"
READERS = {
    "unsent": {PLANNER},
    "waiting": {PLANNER, HEAD},
    "returned": {PLANNER, HEAD},
    "cancelled": {PLANNER, HEAD},
    "refused": {PLANNER, HEAD},
    "lapsed": {PLANNER, HEAD},
    "stuck": {PLANNER, HEAD},
    "called": {PLANNER, HEAD, AGENCY},
    "approved": {PLANNER, HEAD, AGENCY},
    "escalated": {PLANNER, HEAD, GOVERNOR, DEPUTY},  # The deputy acts for the governor under a standing order.
    "shared": {PLANNER, HEAD, COLLEAGUE},
}
OVERSEERS = {ADMIN, AUDITOR}
_OTHER_PROVINCES = ("demo-th50", "demo-th51", "demo-th58")
EVERYBODY = [
    COLLEAGUE,
    "demo-th51-governor",
    *(person for person in people() if not person.startswith(_OTHER_PROVINCES) and "second-admin" not in person),
]
ALL = 1_000
_FILES = "/task-files/<int:upload_id>"
_FEED = "/feeds/<secret>.ics"
_WORD = re.compile(rb"zq([a-z]+)qz")
_ANALYTICS = [f"process={key}" for key in ("leave", "purchase", "countersign", "brief")]
QUERIES = {
    "/tasks": ["tab=waiting", "tab=done", "q=Request", "tab=waiting&q=Request"],
    "/tasks/<task_id>": ["detail=all"],
    "/search": ["q=Request", "q=case+1"],
    "/deadlines": ["show=all"],
    "/deadlines/rates": ["cause="],
    "/analytics/cases": [*_ANALYTICS, "process=leave&step=decide&subset=open"],
    "/analytics/export": _ANALYTICS,
}
"""The queries with which a route shows more than it does without one."""


def _deploy_brief_request(product):
    """Deploy a request that lapses after an hour. The outcome "return" refuses it, and an approval fails."""
    diagram = process("brief").start().user_task("ask", groups=PLANNERS, form="ask")
    diagram.user_task("decide", groups=HEADS, form="decide", due='="working-days:1"')
    diagram.exclusive("result").flow_if('=outcome = "return"').end("refused")
    diagram.at("result").flow_if('=outcome = "approve" and 1 / 0 > 1').end("approved")
    diagram.boundary("decide", "late", timer="PT1H").end("lapsed")
    ((name, xml),) = diagram.file().items()
    steps = DiagramSteps(xml, name)
    for result in (RequestResult.APPROVED, RequestResult.REFUSED, RequestResult.LAPSED):
        mark_end(steps, result.value, result)
    deploy_unchecked(product.engine, {name: steps.written(), **FORM_FILES})


@pytest.fixture(scope="module")
def office(shared_product):
    product = shared_product
    prepare_office(product)
    _deploy_brief_request(product)

    def commented(state, key="leave"):
        request = PlannersRequest(product, f"zq{state}qz", key).send()
        with product.engine.unit_of_work(Actor(HEAD, HEADS)) as uow:
            add_comment(uow, request.task.id, f"A comment on {request.word}")
            request_time(uow, request.task.id, product.day(20), Cause.OTHER, "Still studying it")
        return request

    commented("escalated")
    lapsed = commented("lapsed", "brief")
    product.clock.advance(hours=2)
    product.engine.work()
    for _day in range(3):
        product.clock.advance(days=1)
        product.engine.work()
    PlannersRequest(product, "zqunsentqz")
    commented("waiting")
    commented("returned").complete("return")
    refused = commented("refused", "brief").complete("return")
    stuck = commented("stuck", "brief").complete()
    commented("called").complete()
    commented("approved").complete().complete()
    commented("shared", "purchase")
    cancelled = commented("cancelled")
    with product.engine.unit_of_work(Actor(PLANNER, PLANNERS)) as uow:
        withdraw_case(uow, cancelled.id, f"No more {cancelled.word}")
    product.engine.work()
    with product.engine.unit_of_work() as uow:
        states = request_states(uow, [lapsed.id, refused.id, stuck.id])
        assert [states[request.id].ending.result for request in (lapsed, refused)] == ["lapsed", "refused"]
        assert states[stuck.id].is_stuck
        for person in EVERYBODY:
            add_address(uow.session, person, FEED, lookup=lookup_hash(person), address="", now=uow.now)
        return SimpleNamespace(product=product, arguments=_arguments(uow))


def _arguments(read):
    """Return the values of the placeholders in routes. Any other placeholder gets 1, the first record of its kind."""

    def ids(column):
        return read.session.scalars(select(column).order_by(column)).all()

    tasks, cases = ids(EngineTables.tasks.c.id), ids(EngineTables.instances.c.id)
    return {
        "task_id": tasks,
        "instance_id": cases,
        "request_id": cases,
        "deadline_id": ids(TaskDeadline.id),
        "note_id": ids(CaseNote.id),
        "upload_id": ids(CaseFile.id),
        "entry_kind": ["case", "task", "note"],
        "entry_id": cases[:3],
        "original_kind": ["task"],
        "original_key": tasks,
        "definition_id": [read.deployments.latest("leave").id],
        "position": [PLANNERS, HEADS],
        "person_id": [PLANNER, HEAD],
    }


def _urls(app, rule, arguments):
    """Return a route's URLs with all combinations of its placeholders and queries."""
    names = sorted(rule.arguments)
    choices = [sorted(getattr(rule._converters[name], "items", None) or arguments.get(name, [1])) for name in names]
    routes = app.url_map.bind("localhost")
    paths = (routes.build(rule.endpoint, dict(zip(names, values, strict=True))) for values in combinations(*choices))
    return [f"{path}?{query}" for path in paths for query in ("", *QUERIES.get(rule.rule, ()))]


def _states_in(content):
    if zipfile.is_zipfile(io.BytesIO(content)):
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            content = b" ".join(map(archive.read, archive.namelist()))
    return {state.decode() for state in _WORD.findall(content.replace(b"\r\n ", b""))}  # A calendar folds its lines.


def test_only_readers_find_the_word_on_any_route(office):
    app = office.product.app
    rules = [rule for rule in app.url_map.iter_rules() if "GET" in rule.methods]
    assert QUERIES.keys() <= {rule.rule for rule in rules}
    browsers = {person: office.product.browser(person) for person in EVERYBODY}
    found = defaultdict(set)  # the states by person and route

    def visit(person, rule, *, always):
        """Open a route's first `always` URLs, and a sample of the others."""
        for index, url in enumerate(_urls(app, rule, office.arguments | {"secret": [person]})):
            if index < always or is_sampled(f"{person} {url}", every=60):
                with browsers[person].client.get(url) as response:
                    assert response.status_code < 500, (person, url)
                    found[person, rule.rule] |= _states_in(response.get_data())

    def usual_count(rule):
        """The first two records of each kind belong to the escalated request, which has both an open and a done task."""
        return 2 if any(len(office.arguments.get(name, ())) > 3 for name in rule.arguments) else ALL

    for person, rule in combinations((PLANNER, HEAD, ADMIN), rules):
        visit(person, rule, always=ALL if (person, rule.rule) == (PLANNER, _FILES) else usual_count(rule))
    revealing = {route for (_person, route), states in found.items() if states}
    for person, rule in combinations(sorted(set(EVERYBODY) - {PLANNER, HEAD, *OVERSEERS}), rules):
        count = ALL if person == COLLEAGUE else usual_count(rule)
        visit(person, rule, always=count if rule.rule in {*revealing, _FILES, _FEED} else 0)

    leaks = [
        (person, route, state)
        for (person, route), states in found.items()
        for state in sorted(states)
        if person not in READERS[state] | OVERSEERS
    ]
    assert leaks == []
    assert found[PLANNER, _FILES] == READERS.keys() - {"unsent"}
    assert "escalated" in found[ADMIN, "/processes/instances/<instance_id>"]
    assert {
        "/start",
        "/requests/<int:request_id>",
        "/search",
        "/deadlines",
        "/analytics/cases",
        "/notifications",
    } <= revealing
    for person in (PLANNER, HEAD, COLLEAGUE, GOVERNOR):
        seen = set().union(*(states for (reader, _route), states in found.items() if reader == person))
        assert seen == {state for state, readers in READERS.items() if person in readers}, person


def test_a_calendar_feed_omits_a_colleagues_own_tasks(office):
    feeds = (office.product.browser(person).get(f"/feeds/{person}.ics").text for person in (PLANNER, COLLEAGUE))

    assert [feed.count("BEGIN:VEVENT") for feed in feeds] == [2, 0]  # The unsent and the returned request.


def test_only_readers_are_notified_of_the_word(office):
    notified = {person: _states_in(notified_facts(office.product, person).encode()) for person in EVERYBODY}

    for person, states in notified.items():
        assert [state for state in states if person not in READERS[state] | OVERSEERS] == [], person
    assert notified[GOVERNOR] == {"escalated"}
    assert {"approved", "returned"} <= notified[PLANNER]
    assert '"text":"Done"' in notified_facts(office.product, COLLEAGUE)  # A notify step reaches him without a subject.
