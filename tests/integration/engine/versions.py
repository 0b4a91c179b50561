"""Two versions of a process, with instances in every kind of state, for migration tests."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy import text

from saanphaen.engine import Instance, JobKind
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver

Draw = Callable[[Builder, int], Builder]
"""Draws the part in which a run stands, with times so many times as long."""


def _task(whole: Builder, longer: int) -> Builder:
    whole.user_task("work", groups="planner", due=f"P{10 * longer}D")
    whole.boundary("work", "late", interrupting=False, timer=f"P{5 * longer}D").user_task("remind").end("reminded")
    return whole.at("work")


def _join(whole: Builder, longer: int) -> Builder:
    whole.parallel("split").user_task("left", due=f"P{4 * longer}D").parallel("join")
    return whole.at("split").user_task("right").to("join").at("join")


def _inside(whole: Builder, longer: int) -> Builder:
    inside = whole.inner().start("in").user_task("inside", due=f"P{6 * longer}D").user_task("further").end("out")
    whole.sub("part", inside, inputs={"own": "= key"})
    whole.boundary("part", "part_late", timer=f"P{30 * longer}D").user_task("rescue").end("rescued")
    return whole.at("part")


def _each(whole: Builder, longer: int) -> Builder:
    return whole.user_task("each", each="= [1, 2, 3]", item="item", due=f"P{3 * longer}D", outputs={"seen": "= item"})


def _one_by_one(whole: Builder, longer: int) -> Builder:
    inside = whole.inner().start("in").user_task("turn", due=f"P{3 * longer}D").end("out")
    return whole.sub("turns", inside, each='= ["a", "b", "c"]', item="item", sequential="yes")


def _pause(whole: Builder, longer: int) -> Builder:
    return whole.catch("pause", timer=f"P{7 * longer}D")


def _message(whole: Builder, longer: int) -> Builder:
    whole.receive("answer", message="answer", key_="= key")
    whole.boundary("answer", "silence", timer=f"P{9 * longer}D").user_task("ask").end("asked")
    return whole.at("answer")


def _race(whole: Builder, longer: int) -> Builder:
    whole.event_gateway("race").catch("told", message="answer", key_="= key").exclusive("decided")
    return whole.at("race").catch("over", timer=f"P{8 * longer}D").to("decided").at("decided")


def _call(whole: Builder, longer: int) -> Builder:
    whole.call("below", "child")
    whole.boundary("below", "below_late", timer=f"P{40 * longer}D").user_task("rescue").end("rescued")
    return whole.at("below")


def _mail(whole: Builder, longer: int) -> Builder:
    whole.service_task("mail", "mail")
    whole.boundary("mail", "unsent", timer=f"P{11 * longer}D").user_task("by_hand").end("sent")
    return whole.at("mail")


def _handler(whole: Builder, longer: int) -> Builder:
    inside = (
        whole.inner()
        .start("heard", message="alarm", key_="= key", interrupting=False)
        .user_task("calm", due=f"P{2 * longer}D")
    )
    whole.sub("handler", inside.end("calmed"), event=True)
    return whole.at("first").user_task("work", due=f"P{10 * longer}D")


def _nothing(_driver: Driver, _run: Instance) -> None:
    """It stands there by itself."""


def _one_done(element: str) -> Callable[[Driver, Instance], None]:
    def act(driver: Driver, run: Instance) -> None:
        task = next(task for task in driver.engine.tasks(instance_id=run.id) if task.element_id == element)
        driver.engine.complete(task.id)

    return act


def _alarm(driver: Driver, run: Instance) -> None:
    driver.engine.correlate("alarm", str(run.business_key))


@dataclass(frozen=True)
class State:
    """A part of a process, and how a run comes to stand in it."""

    draw: Draw
    act: Callable[[Driver, Instance], None] = _nothing


STATES: Final[Mapping[str, State]] = {
    "task": State(_task),
    "join": State(_join, _one_done("right")),
    "sub-process": State(_inside, _one_done("inside")),
    "one of many": State(_each, _one_done("each")),
    "one by one": State(_one_by_one, _one_done("turn")),
    "timer": State(_pause),
    "message": State(_message),
    "race": State(_race),
    "call": State(_call),
    "work outside": State(_mail),
    "event sub-process": State(_handler, _alarm),
}
CHANGES: Final = ("settings", "later step", "earlier step", "times")


def old_version(state: State, key: str) -> Builder:
    return state.draw(process(key).start().user_task("first"), 1).user_task("last").end()


def new_version(state: State, key: str, change: str) -> Builder:
    """Draw a version in which something differs."""
    whole = process(key, "Changed").start()
    if change == "earlier step":
        whole.user_task("earlier")
    state.draw(whole.user_task("first"), 2 if change == "times" else 1)
    if change == "later step":
        whole.user_task("later")
    whole.user_task("last").end()
    if change == "settings":
        for node in [node for node in whole._nodes.values() if node.tag == "userTask"]:
            whole.set(node.id, name=f"{node.id} anew")
    return whole


CHILD: Final = process("child").start().user_task("child_work").end()


def bring(driver: Driver, state: State, key: str, version: int, tag: str) -> Instance:
    """Start a run of a version and bring it to stand in the part."""
    run = driver.start(key, {"key": tag}, tag, version=version)
    for element in ("earlier", "first"):
        if element in driver.open(run):
            driver.complete(element, instance=run)
    state.act(driver, run)
    return run


def seen(driver: Driver, run: Instance) -> dict[str, list[tuple[object, ...]]]:
    """Return all that a run is to whoever looks from outside, without its own numbers."""
    found = driver.engine.instance(run.id)
    with driver.engine.reading() as read:
        jobs = read.jobs.find(instance_id=run.id, limit=1_000)
        rows = read.session.execute(
            text("SELECT kind, name, element_id FROM bpm_subscription WHERE instance_id = :run"), {"run": int(run.id)}
        ).all()
    return {
        "run": [(found.version, str(found.state), sorted(found.variables))],
        "tokens": sorted((token.element_id, token.kind) for token in driver.engine.tokens(run.id)),
        "tasks": sorted(
            (task.element_id, task.name, task.candidate_groups, task.priority, task.due_at)
            for task in driver.engine.tasks(instance_id=run.id, limit=1_000)
        ),
        "jobs": sorted(
            (str(job.kind), job.element_id, job.type, job.due_at if job.kind is JobKind.TIMER else None) for job in jobs
        ),
        "subscriptions": sorted(tuple(row) for row in rows),
    }


def state_of(driver: Driver, run: Instance) -> list[tuple[object, ...]]:
    """Return the stored state of a run, byte by byte."""
    with driver.engine.reading() as read:
        rows = read.session.execute(
            text("SELECT part, data FROM bpm_state_part WHERE instance_id = :run ORDER BY part"), {"run": int(run.id)}
        )
        return [(row.part, bytes(row.data)) for row in rows]


def finish(driver: Driver, *runs: Instance) -> list[list[str]]:
    """Bring runs to their ends, all by the same acts; return what each entered from now on."""
    begun = [len(driver.path(run)) for run in runs]
    for _ in range(100):
        if {driver.state(run) for run in runs} == {"completed"}:
            return [driver.path(run)[since:] for run, since in zip(runs, begun, strict=True)]
        for run in runs:
            below = driver.engine.instances(parent_id=run.id)
            for one in (run, *below):
                for task in sorted(
                    driver.engine.tasks(instance_id=one.id), key=lambda task: (task.element_id, task.id)
                ):
                    driver.engine.complete(task.id)
            driver.engine.correlate("answer", str(run.business_key), time_to_live=None)
        for job in driver.engine.fetch_jobs("mail", limit=100):
            driver.engine.finish_job(job.id)
        driver.pass_time(days=4)
    raise AssertionError(f"no end: {[driver.open(run) for run in runs]}")
