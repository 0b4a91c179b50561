"""Small processes of an office with the faults that a proposal's playable checks find."""

from __future__ import annotations

from tests.support.engine.bpmn import process
from tests.support.engine.stuck_paths import choice, form

TASK = {"groups": '="province_strategy@" + unit', "due": '="working-days:3"'}
AMOUNT = {"type": "number", "key": "amount", "label": "Amount", "validate": {"required": True}}
PLAIN = form("plain", {"type": "text", "text": "Read it."})


def return_across_split(names=("decide", "other")):
    """Return a process in which one of two parallel tasks sends the work back to before their split."""
    built = process("trip").start().user_task("ask", form="plain", **TASK).parallel("split")
    built.user_task(names[0], form="decision", **TASK).exclusive("result")
    built.flow_if('=outcome = "approve"').end()
    built.at("result").flow_if('=outcome = "return"').to("ask")
    built.at("split").user_task(names[1], form="plain", **TASK).to("end")
    return {"trip.bpmn": built.xml(), **PLAIN, **form("decision", choice("outcome", "approve", "return"))}


def conditional_review(condition, field=AMOUNT, outputs=None, **review):
    """Return a process whose review happens only under a condition."""
    built = process("trip").start().user_task("ask", form="request", outputs=outputs, **TASK).exclusive("which")
    built.flow_if(condition).user_task("review", form="plain", **(TASK | review)).end()
    built.at("which").otherwise().to("end")
    return {"trip.bpmn": built.xml(), **PLAIN, **form("request", field)}
