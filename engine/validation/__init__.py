"""The deploy gate: a whitelist of what is executed exactly; all else is refused with element, rule and remedy."""

from __future__ import annotations

from engine.bpmn.limits import Limits
from engine.validation.bundle import Known, called_by
from engine.validation.catalogue import GATE_RULES
from engine.validation.catalogue.settings import START_EVENT_VALUE
from engine.validation.catalogue.structure import EVENT_WITHOUT_OUTGOING, WAY_STOPS
from engine.validation.checked_file import executable_processes
from engine.validation.expressions import is_variable_path
from engine.validation.gate import GateResult, forms_inside, is_decision, is_resource, validate
from engine.validation.unrelated_files import validate_each

OPEN_WAYS = frozenset({WAY_STOPS.code, EVENT_WITHOUT_OUTGOING.code})
"""What the standard allows and a file may hold, but nobody approves: a way that stops without an end."""

__all__ = [
    "GATE_RULES",
    "OPEN_WAYS",
    "START_EVENT_VALUE",
    "GateResult",
    "Known",
    "Limits",
    "called_by",
    "executable_processes",
    "forms_inside",
    "is_decision",
    "is_resource",
    "is_variable_path",
    "validate",
    "validate_each",
]
