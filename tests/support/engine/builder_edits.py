"""Adds and removes steps in a diagram that a test is building."""

from __future__ import annotations

from random import Random

from tests.support.engine.bpmn import Builder
from tests.support.engine.bpmn_outline import Node


def undoable(to: Builder, *names: str) -> Builder:
    """Tasks one after another, each with a task `un_NAME` that undoes it."""
    for name in names:
        to.user_task(name)
    last = names[-1]
    for name in names:
        to.apart().user_task(f"un_{name}").undo(name, f"un_{name}")
    return to.at(last)


def with_a_step_more(random: Random, built: Builder) -> None:
    free = [
        n for n, (_key, source, _to, _if) in enumerate(built._flows) if built._nodes[source].tag != "eventBasedGateway"
    ]
    if not free:
        return
    at = random.choice(free)
    key, source, target, condition = built._flows[at]
    built._nodes["added"] = Node("added", "userTask")
    built._flows[at] = (key, source, "added", condition)
    built._flows.append(("from_added", "added", target, None))


def with_a_branch_more(random: Random, built: Builder) -> None:
    splits = [
        node.id for node in built._nodes.values() if node.tag == "parallelGateway" and f"{node.id}_join" in built._nodes
    ]
    if splits:
        split = random.choice(splits)
        built._nodes["added"] = Node("added", "userTask")
        built._flows += [("to_added", split, "added", None), ("from_added", "added", f"{split}_join", None)]


def with_a_step_less(random: Random, built: Builder) -> None:
    hosts = {node.attributes.get("attachedToRef") for node in built._nodes.values()}
    for node in random.sample(sorted(built._nodes), len(built._nodes)):
        into = [flow for flow in built._flows if flow[2] == node]
        out = [flow for flow in built._flows if flow[1] == node]
        if built._nodes[node].tag == "userTask" and node not in hosts and len(into) == len(out) == 1:
            built._flows.remove(out[0])
            at = built._flows.index(into[0])
            built._flows[at] = (into[0][0], into[0][1], out[0][2], into[0][3])
            del built._nodes[node]
            return
