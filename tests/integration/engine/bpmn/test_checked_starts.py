"""A message, a signal or a condition that starts an instance gets the checks of a start."""

import pytest

from saanphaen.engine import InvalidArgument, NotAuthorized
from tests.support.engine.bpmn import process

SEND = {
    "message": lambda engine, variables, **options: engine.correlate("go", "", variables, **options),
    "signal": lambda engine, variables, **options: engine.broadcast("go", variables, **options),
}


def refuse_negative(_session, _process, variables):
    return InvalidArgument("Expected a positive amount.") if variables.get("amount", 0) < 0 else None


class OnlyAnnStarts:
    def check(self, _session, act, actor, _at, _instance):
        if act == "start" and actor.id != "ann":
            raise NotAuthorized

    def check_task(self, *_arguments, **_options):
        pass


@pytest.mark.parametrize("event", SEND)
def test_the_sender_must_be_allowed_to_start_with_these_variables(driver, event):
    driver.plug(authority=OnlyAnnStarts(), start_refusal=refuse_negative)
    driver.deploy(process("p").start(**{event: "go"}).user_task("ask").end())
    engine = driver.engine

    with pytest.raises(NotAuthorized):
        SEND[event](engine, {"amount": 1}, actor="bob")
    with pytest.raises(InvalidArgument, match="positive"):
        SEND[event](engine, {"amount": -1}, actor="ann")
    assert engine.instances() == []

    SEND[event](engine, {"amount": 1}, actor="ann")
    assert len(engine.instances()) == 1


def test_a_condition_starts_nothing_for_somebody_who_may_not_start(driver):
    driver.plug(authority=OnlyAnnStarts())
    driver.deploy(process("p").start(condition="=amount > 0").end())

    with pytest.raises(NotAuthorized), driver.engine.unit_of_work("bob") as uow:
        uow.messages.evaluate_conditions({"amount": 1})


def test_a_message_for_a_waiting_instance_is_no_start(driver):
    driver.plug(authority=OnlyAnnStarts(), start_refusal=refuse_negative)
    driver.deploy(process("p").start(message="go").catch("again", message="go", key_='="A"').end())
    driver.engine.correlate("go", "A", actor="ann")

    driver.engine.correlate("go", "A", {"amount": -1}, actor="bob")

    assert [instance.state for instance in driver.engine.instances()] == ["completed"]


def test_an_event_of_another_process_opens_an_incident_instead_of_starting(driver):
    driver.plug(start_refusal=lambda _session, started, _variables: ValueError("closed") if started.id == "p" else None)
    driver.deploy(process("p").start(signal="go").end(), process("sender").start().end(signal="go"))

    driver.start("sender")

    assert [instance.process_id for instance in driver.engine.instances()] == ["sender"]
    assert [(incident.code, incident.message) for incident in driver.engine.incidents()] == [
        ("start_refused", "closed")
    ]
