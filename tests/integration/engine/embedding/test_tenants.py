"""A tenant's messages, signals, calls and jobs stay in the tenant."""

import pytest

from saanphaen.engine import InvalidArgument, Tenancy
from saanphaen.engine.store import schema
from saanphaen.workflows.organization.units import unit_of_instance
from tests.support.engine.bpmn import process

EVENTS = [{"message": "paid", "key_": '= "k"'}, {"signal": "paid"}]
TENANCY = Tenancy(unit_of_instance, default="TH", protected={"law"})


def waiting(key, event=EVENTS[0]):
    return process(key).start().catch("wait", **event).user_task("after").end()


def start(driver, key, tenant, **variables):
    with driver.engine.unit_of_work() as uow:
        return uow.instances.start(key, variables, tenant=tenant)


def send(driver, tenant, event=EVENTS[0], **options):
    with driver.engine.unit_of_work() as uow:
        if "signal" in event:
            return uow.messages.broadcast("paid", tenant=tenant)
        return uow.messages.correlate("paid", "k", tenant=tenant, **options)


def tenants(driver, key=None):
    return [one.tenant for one in reversed(driver.engine.instances(process_id=key))]


@pytest.mark.parametrize("event", EVENTS)
def test_sent_and_thrown_events_stay_in_their_tenant(driver, event):
    driver.deploy(waiting("p", event), process("thrower").start().throw("throw", **event).end())
    instances = [start(driver, "p", tenant) for tenant in (None, "a", "b", "c")]
    send(driver, "b", event)
    start(driver, "thrower", "c")
    assert [driver.open(one) for one in instances] == [[], [], ["after"], ["after"]]


def test_buffered_messages_and_their_ids_belong_to_one_tenant(driver):
    driver.deploy(waiting("p"))
    first, other, repeated = (send(driver, tenant, message_id="1").id for tenant in "aba")
    assert first == repeated != other
    assert [driver.open(start(driver, "p", tenant)) for tenant in (None, "c", "b", "b")] == [[], [], ["after"], []]


def test_a_start_message_has_one_running_instance_in_each_tenant(driver):
    driver.deploy(process("p").start(message="paid").user_task("work").end())
    for tenant in "abab":
        send(driver, tenant)
    assert tenants(driver) == ["a", "b"]
    driver.engine.complete(driver.engine.tasks()[-1].id)
    assert tenants(driver) == ["a", "b", "b"]


def test_a_start_with_several_events_does_not_mix_tenants(driver):
    driver.deploy(process("p").start(message="paid").also("start", parallel=True, signal="paid").end())
    send(driver, "a")
    send(driver, "b", EVENTS[1])
    assert tenants(driver) == []
    send(driver, "a", EVENTS[1])
    assert tenants(driver) == ["a"]


@pytest.mark.parametrize("event", EVENTS)
def test_no_tenant_reaches_a_protected_process_or_its_children(driver, event):
    driver.plug(tenancy=TENANCY)
    calls = (process(key).start().call("call", called).end() for key, called in (("law", "p"), ("own", "law")))
    driver.deploy(waiting("p", event), *calls)
    for _ in range(2):
        start(driver, "law", None)
        send(driver, "TH", event)
    start(driver, "own", "TH")
    assert driver.open() == []
    assert [one.code for one in driver.engine.incidents()] == ["process_not_found"]
    send(driver, None, event)
    assert "after" in driver.open()


def test_no_tenant_starts_a_protected_process_by_an_event(driver):
    driver.plug(tenancy=TENANCY).deploy(*(process(key).start(signal="paid").end() for key in ("law", "p")))
    send(driver, "a", EVENTS[1])
    assert (tenants(driver, "law"), tenants(driver, "p")) == ([], ["a"])


def test_variables_cannot_move_a_child_out_of_an_isolated_tenant(driver):
    driver.plug(tenancy=TENANCY).deploy(waiting("p"), process("own").start().call("call", "p").end())
    start(driver, "own", "TH-52", unit="TH-50")
    assert tenants(driver) == ["TH-52", "TH-52"]
    with pytest.raises(InvalidArgument):
        start(driver, "own", "")


@pytest.mark.both_databases
def test_the_migration_assigns_the_same_units_as_a_new_start(driver):
    driver.plug(tenancy=TENANCY).deploy(waiting("p"), process("own").start().call("call", "p").end())
    start(driver, "own", None, unit="TH-52")
    start(driver, "p", None, unit="kg")
    driver.engine.start("p", {}, "2571/NU1")
    for tenant in "ab":
        send(driver, tenant, message_id="1")
    before = tenants(driver)
    with driver.engine.reading() as read:
        database = read.session.connection().engine
    schema.downgrade(database, "20261231_1015")
    schema.upgrade(database)
    assert tenants(driver.restart()) == before == ["TH-52", "TH-52", "TH", "NU1"]
