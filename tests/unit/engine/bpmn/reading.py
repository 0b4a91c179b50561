"""Helpers that parse and validate BPMN files in tests."""

from __future__ import annotations

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.validation import Known, validate

KNOWN = Known(processes=frozenset({"shipping"}), forms=frozenset({"approve", "leaveForm"}))


def told(data: bytes, severity: str) -> set[tuple[str | None, str]]:
    result = validate({"a.bpmn": data}, known=KNOWN)
    return {(problem.element_id, problem.rule) for problem in result.problems if problem.severity == severity}


def elements(data: bytes):
    (process,) = read(data, "a.bpmn").processes
    return process, process.elements


def translated(written: str, feel: str) -> Expression:
    return Expression(feel, is_feel=True, written=written)


def literal(text: str) -> Expression:
    return Expression(text, is_feel=False)


def feel(text: str) -> Expression:
    return Expression(text, is_feel=True)
