"""Shorthand helpers for repair tests."""

from __future__ import annotations

from saanphaen.engine import Instance, RepairAct, RepairPlan, RepairStep, RepairVerdict, TimeChoice
from tests.support.engine.driver import Driver


def token(driver: Driver, run: Instance, element: str) -> str:
    """Return the one token at an element; of one that runs several times the whole."""
    (found,) = [
        token.id for token in driver.engine.tokens(run.id) if token.element_id == element and "." not in token.id
    ]
    return found


def plan(driver: Driver, run: Instance, act: str, *at: str, to: str = "", **times: str) -> RepairPlan:
    """Do one thing with the tokens at some elements."""
    step = RepairStep(RepairAct(act), tuple(token(driver, run, element) for element in at), to)
    return RepairPlan(run.id, (step,), {name: TimeChoice(choice) for name, choice in times.items()})


def outermost(driver: Driver, run: Instance) -> list[str]:
    """Return the elements of the process itself at which a run stands: what is inside or beside goes with them."""
    with driver.engine.reading() as read:
        process = read.deployments.process(run.definition_id)
    found = [token for token in driver.engine.tokens(run.id) if "." not in token.id]
    here = {token.element_id for token in found if process.elements[token.element_id].scope == process.id}
    racing = {process.flows[flow].target for one in here if "race" in one for flow in process.elements[one].outgoing}
    return sorted(here - racing)


def codes(verdict: RepairVerdict) -> list[str]:
    """Return what is in the way of a repair."""
    return [str(obstacle.code) for obstacle in verdict.obstacles]
