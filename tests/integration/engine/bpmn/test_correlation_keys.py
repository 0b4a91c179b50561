"""BPMN correlation keys route a message to the matching instance."""

from __future__ import annotations

import threading

import pytest

from saanphaen.engine import Instance, Rehearsal
from saanphaen.engine.validation import validate
from tests.support.engine.correlation_diagrams import ANSWERING, ASKING, KEY, ORDER, carrying, correlated, retrieval
from tests.support.engine.driver import Driver
from tests.support.engine.other_engine_diagrams import chain
from tests.support.engine.soundness import check_invariants


def test_what_the_first_message_says_holds_for_those_that_follow():
    data = correlated(ASKING, ANSWERING)
    assert not validate({"a.bpmn": data}).problems

    play = Rehearsal({"a.bpmn": data})
    first, second = (play.engine.start("asking", {"number": number}) for number in (1, 2))
    play.engine.set_variables(second.id, {"number": 77}, actor="admin")  # the key is the one that was sent
    thinking = {play.engine.variables(task.instance_id)["number"]: task.id for task in play.tasks}
    play.engine.complete(thinking[2], {"about": {"number": 2}})
    play.forward(hours=1)

    assert [play.engine.instance(run.id).state for run in (first, second)] == ["active", "completed"]


def test_a_message_that_carries_nothing_belongs_to_the_conversation_that_its_run_is_in(driver: Driver):
    silent = ANSWERING.replace(carrying("about"), "")
    driver.engine.deploy({"a.bpmn": correlated(ASKING.replace(carrying("number"), ""), silent)})
    first, second = (driver.start("asking", {"number": number}) for number in (1, 2))
    driver.engine.run_due()
    asked = {
        run.id: driver.variables(run)["correlation_orders"] for run in driver.engine.instances(process_id="answering")
    }
    assert sorted(asked.values()) == ["1", "2"]

    (thinking,) = (task for task in driver.engine.tasks() if asked[task.instance_id] == "2")
    driver.engine.complete(thinking.id, {})
    driver.engine.run_due()

    assert [driver.state(run) for run in (first, second)] == ["active", "completed"]


def test_a_subscription_says_what_is_expected_by_the_runs_own_data():
    properties = "".join(
        f'<correlationProperty id="{name}">{retrieval("answer", name, "formalExpression")}</correlationProperty>'
        for name in ("year", "unit")
    )
    key = """<correlationKey id="key"><correlationPropertyRef>year</correlationPropertyRef>
      <correlationPropertyRef>unit</correlationPropertyRef></correlationKey>"""
    bound = "".join(
        f'<correlationPropertyBinding correlationPropertyRef="{name}"><dataPath>{path}</dataPath></correlationPropertyBinding>'
        for name, path in (("year", "plan.year"), ("unit", "=plan.unit"))
    )
    waiting = f"""<process id="p" isExecutable="true"><startEvent id="s"/><receiveTask id="get" messageRef="answer"/>
      <endEvent id="e"/>{chain("s", "get", "e")}<correlationSubscription correlationKeyRef="key">{bound}</correlationSubscription>
      </process>"""

    play = Rehearsal({"a.bpmn": correlated(waiting, key=key, properties=properties)})
    play.start({"plan": {"year": 2570, "unit": "TH-52"}})

    assert play.send("answer", "2569, TH-52").waiting == ["get"]
    assert play.send("answer", "2570, TH-52").visited == ["s", "get", "e"]


LISTENING = f"""<process id="listening" isExecutable="true"><startEvent id="s3"/><receiveTask id="first" messageRef="answer"/>
  <receiveTask id="second" messageRef="ask"/><endEvent id="e3"/>{chain("s3", "first", "second", "e3")}</process>"""


def test_a_run_that_knows_no_key_yet_takes_any_message_which_tells_its_key(driver: Driver):
    driver.engine.deploy({"a.bpmn": correlated(LISTENING)})
    first, second = driver.start("listening"), driver.start("listening")
    driver.engine.correlate("answer", "7", {"about": {"number": 7}})
    driver.engine.correlate("answer", "8")
    assert [driver.variables(run)["correlation_orders"] for run in (first, second)] == ["7", "8"]
    driver.engine.correlate("ask", "8")
    driver.engine.correlate("ask", "9")

    assert [driver.state(run) for run in (first, second)] == ["active", "completed"]


def test_a_message_that_came_before_somebody_waits_is_taken_whatever_its_key(driver: Driver):
    driver.engine.deploy({"a.bpmn": correlated(LISTENING)})
    driver.engine.correlate("answer", "7")

    assert driver.variables(driver.start("listening"))["correlation_orders"] == "7"


def test_what_waits_beside_the_first_message_learns_its_key(driver: Driver):
    """Both tasks take any message; the first that comes says for which the other has to wait."""
    both = f"""<process id="listening" isExecutable="true"><startEvent id="s3"/><parallelGateway id="fork"/>
      <receiveTask id="first" messageRef="answer"/><receiveTask id="second" messageRef="ask"/><endEvent id="e3"/>
      {chain("s3", "fork", "first", "e3")}{chain("fork", "second", "e3")}</process>"""
    driver.engine.deploy({"a.bpmn": correlated(both)})
    run = driver.start("listening")
    driver.engine.correlate("answer", "7")
    driver.engine.correlate("ask", "8")
    assert driver.state(run) == "active"
    driver.engine.correlate("ask", "7")

    assert driver.state(run) == "completed"


@pytest.mark.both_databases
def test_waiting_for_any_and_publishing_at_the_same_moment_never_miss_each_other(driver: Driver):
    driver.engine.deploy({"a.bpmn": correlated(LISTENING)})
    for number in range(12):
        threads = [
            threading.Thread(target=lambda: driver.engine.start("listening")),
            threading.Thread(target=lambda number=number: driver.engine.correlate("answer", str(number))),
        ]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
    driver.engine.run_due()

    keys = [driver.variables(run).get("correlation_orders") for run in driver.engine.instances(limit=100)]
    assert sorted(keys, key=str) == sorted(map(str, range(12)))


@pytest.mark.parametrize(
    ("changed", "rule"),
    [
        ({"properties": ORDER.replace(">number<", "> /order/@id <")}, "correlation"),
        ({"key": KEY.replace(">order<", ">other<")}, "dangling_reference"),
        ({"key": KEY + KEY.replace('id="key"', 'id="second"')}, "correlation"),
    ],
)
def test_keys_that_cannot_be_read_are_refused(changed: dict[str, str], rule: str):
    errors = validate({"a.bpmn": correlated(ASKING, ANSWERING, **changed)}).errors

    assert rule in {problem.rule for problem in errors}


def test_two_messages_of_one_key_cannot_both_begin_runs():
    """The standard leads the later one to the run that the first began (13.2); a race of both begins one run."""
    events = [f'<messageEventDefinition messageRef="{name}"/>' for name in ("ask", "answer")]
    apart = "".join(f'<startEvent id="on{number}">{event}</startEvent>' for number, event in enumerate(events))
    race = "".join(
        f'<intermediateCatchEvent id="on{number}">{event}</intermediateCatchEvent>'
        for number, event in enumerate(events)
    )
    race += f'<eventBasedGateway id="race" instantiate="true"/>{chain("race", "on0")}{chain("race", "on1")}'

    def refusals(starts: str, **changed: str) -> list[tuple[str, str | None]]:
        rest = f'<endEvent id="e"/>{chain("on0", "e")}{chain("on1", "e")}</process>'
        data = correlated(f'<process id="p" isExecutable="true">{starts}{rest}', **changed)
        return [(problem.rule, problem.element_id) for problem in validate({"a.bpmn": data}).errors]

    assert refusals(apart) == [("starts_of_one_run", "on1")]
    assert refusals(race) == refusals(apart, key="") == []


WAITING_TWICE = f"""<process id="listening" isExecutable="true"><startEvent id="s3"/><parallelGateway id="fork"/>
  <receiveTask id="first" messageRef="answer"/><receiveTask id="second" messageRef="ask"/><userTask id="work"/><userTask id="more"/>
  <endEvent id="e3"/>{chain("s3", "fork", "first", "e3")}{chain("fork", "second", "e3")}{chain("fork", "work", "more", "e3")}</process>"""


def _stuck(driver: Driver) -> Instance:
    """Bring a run to where what is to be its key is none; return it."""
    driver.engine.deploy({"a.bpmn": correlated(WAITING_TWICE)})
    run = driver.start("listening")
    driver.complete("work", {"correlation_orders": {"year": 2570}})
    check_invariants(driver.engine)
    return run


def test_a_key_that_cannot_be_read_stops_only_those_who_wait_for_it(driver: Driver):
    run = _stuck(driver)
    assert {(each.element_id, each.code) for each in driver.engine.incidents()} == {
        ("first", "expression_error"),
        ("second", "expression_error"),
    }
    assert driver.open(run) == ["more"]

    driver.engine.set_variables(run.id, {"correlation_orders": "7"})
    assert driver.engine.incidents() == []
    check_invariants(driver.engine)
    for key in ("8", "7"):
        driver.engine.correlate("answer", key)
        driver.engine.correlate("ask", key)
        assert driver.path(run).count("e3") == (2 if key == "7" else 0)


def test_a_message_fixes_a_key_that_could_not_be_read(driver: Driver):
    run = _stuck(driver)
    driver.engine.correlate("answer", "7")
    assert driver.variables(run)["correlation_orders"] == "7"
    (incident,) = driver.engine.incidents()
    driver.engine.retry_incident(incident.id)
    assert driver.engine.incidents() == []
    driver.engine.correlate("ask", "8")
    assert driver.path(run).count("e3") == 1
    driver.engine.correlate("ask", "7")

    assert driver.path(run).count("e3") == 2
    check_invariants(driver.engine)
