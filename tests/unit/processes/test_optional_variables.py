"""A missing answer counts as empty only where a valid case can lack it."""

import json

import pytest

from saanphaen.engine.bpmn.reader import read
from saanphaen.workflows.processes.optional_variables import optional_variables
from tests.support.engine.bpmn import process

OPTIONAL = {"type": "textfield", "key": "risk"}
REQUIRED = OPTIONAL | {"validate": {"required": True}}
HIDDEN_GROUP = {"type": "group", "conditional": {"hide": "=small"}, "components": [REQUIRED]}


def start():
    return process("purchase").start()


def asked(builder, **settings):
    return builder.user_task("ask", form="ask", **settings)


def branching(builder, condition='=risk = "high"'):
    return builder.exclusive("gate").flow_if(condition).end("high").at("gate").otherwise()


DIAGRAMS = {
    "asked first": branching(asked(start())).end(),
    "mapped": branching(asked(start(), outputs={"request": "={risk: risk}"}), '=request.risk = "high"').end(),
    "asked later": asked(branching(start())).end(),
    "asked before a return": asked(branching(start())).to("gate"),
    "interrupted": branching(asked(start())).end().boundary("ask", "late", timer="P1D").to("gate"),
}


@pytest.mark.parametrize(
    ("diagram", "field", "is_optional"),
    [
        ("asked first", REQUIRED, False),
        ("asked first", OPTIONAL, True),
        ("asked first", HIDDEN_GROUP, True),
        ("mapped", REQUIRED, False),
        ("mapped", OPTIONAL, True),
        ("asked later", OPTIONAL, False),
        ("asked before a return", REQUIRED, True),
        ("interrupted", REQUIRED, True),
    ],
)
def test_an_answer_is_optional_only_if_a_valid_case_can_lack_it(diagram, field, is_optional):
    ((name, xml),) = DIAGRAMS[diagram].file().items()
    forms = {"ask": json.dumps({"id": "ask", "components": [field]}).encode()}

    assert ("risk" in optional_variables(read(xml, name).processes[0], forms)) is is_optional
