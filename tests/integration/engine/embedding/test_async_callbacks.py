"""The engine refuses every callback that it would have to await, without a warning about a dropped coroutine."""

from functools import partial
from types import SimpleNamespace

import pytest

from saanphaen.engine import AsyncCallback, Ports, ProcessEngine, Rehearsal, Tenancy, Worker, before_commit, events
from tests.support.engine.bpmn import process

APPROVAL = process("p").start().user_task("approve").end().file()
WORK = process("p").start().service_task("work", "work").end().file()


async def coroutine(*_args, **_kwargs):
    pass


async def generator(*_args, **_kwargs):
    yield


class CallableObject:
    async def __call__(self, *_args, **_kwargs):
        pass


class Awaitable:
    def __await__(self):
        yield


def allow(*_args, **_kwargs):
    pass


def returns_coroutine(*_args, **_kwargs):
    return coroutine()


def ports_with(callback):
    methods = {
        "clock": "now",
        "identity": "groups_of",
        "authority": "check_start",
        "calendar": "resolve",
        "working_days": "add",
        "reserved": "note_skipped",
    }
    yield from (Ports(**{name: SimpleNamespace(**{method: callback})}) for name, method in methods.items())
    lists = ("listeners", "rules", "change_rules", "version_rules", "proposal_rules")
    yield from (Ports(**{name: [callback]}) for name in lists)
    yield from (Ports(**{name: {"work": callback}}) for name in ("handlers", "inverses"))
    yield Ports(duties=[SimpleNamespace(earliest=allow, run=callback)])
    yield from (Ports(**{name: callback}) for name in ("mask_history", "optional_variables"))
    yield Ports(tenancy=Tenancy(allow, task_refusal=callback))


@pytest.mark.parametrize("callback", [coroutine, generator, partial(coroutine), partial(CallableObject())])
def test_an_async_callback_is_refused_when_it_is_registered(callback):
    for ports in ports_with(callback):
        with pytest.raises(AsyncCallback, match="is async"):
            ProcessEngine.open(ports=ports)
    with pytest.raises(AsyncCallback):
        Rehearsal(APPROVAL, answers={"approve": callback})
    with ProcessEngine.open() as engine:
        for register in (Worker(engine).job("work"), engine.verify_audit, lambda stop: engine.run_due(stopping=stop)):
            with pytest.raises(AsyncCallback):
                register(callback)
        with pytest.raises(AsyncCallback):
            engine.on_due = callback


@pytest.mark.parametrize("result", [coroutine, generator, Awaitable])
def test_a_policy_that_returns_something_to_await_allows_nothing(result):
    policy = SimpleNamespace(check=allow, check_task=lambda *_args, **_kwargs: result())
    with ProcessEngine.open(ports=Ports(authority=policy)) as engine:
        engine.deploy(APPROVAL)
        engine.start("p")
        (task,) = engine.tasks()

        with pytest.raises(AsyncCallback) as refused:
            engine.complete(task.id, actor="stranger")

        assert refused.value.code == "async_callback"
        assert refused.value.facts == {"callback": "Ports.authority.check_task"}
        assert engine.tasks() == [task]


@pytest.mark.parametrize("listen", [returns_coroutine, lambda session: before_commit(session, 1, returns_coroutine)])
def test_a_listener_that_returns_a_coroutine_rolls_the_command_back(listen):
    def listener(session, event, _now):
        return listen(session) if isinstance(event, events.TaskCreated) else None

    with ProcessEngine.open(ports=Ports(listeners=[listener])) as engine:
        engine.deploy(APPROVAL)
        with pytest.raises(AsyncCallback):
            engine.start("p")
        assert engine.instances() == []


def test_a_job_function_that_returns_a_coroutine_fails_its_job_at_once():
    with ProcessEngine.open() as engine:
        engine.deploy(WORK)
        engine.start("p")
        worker = Worker(engine)
        worker.job("work", errors={Exception: "ANY"})(returns_coroutine)

        assert worker.run_jobs() == 1

        (incident,) = engine.incidents()
        assert "Expected a plain function" in incident.message
