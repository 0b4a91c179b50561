"""Validates files before deployment against a whitelist of what the engine executes exactly.

Anything else is rejected with the element, the rule and a remedy. In the exported names, the "gate" is this validation,
and `Known` describes what exists outside the files, such as deployed processes.

To add a rule, define a `Rule` in `catalogue` with a stable code, a problem and a remedy, and translate them. Report it
from the matching module, such as `structure`, without recursion. Then add a diagram that breaks it to `CASES` in
tests/support/processes/invalid_diagrams.py, and a fix to the editor's `REMEDIES`. A rule about planning belongs in
`definition_rules` and `DOMAIN_RULES` of the application's deploy rules instead.

To allow an element that the engine can now execute, replace its rule in `whitelist` with None. One that the parser does
not know also needs entries in `bpmn.model` and `bpmn.nodes`, and leaves `unknown_elements`. Then rewrite
docs/engine/bpmn-support.md with `support_page.as_markdown`.
"""

from __future__ import annotations

from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.validation.bundle import Known, called_by
from saanphaen.engine.validation.catalogue import GATE_RULES
from saanphaen.engine.validation.catalogue.settings import START_EVENT_VALUE
from saanphaen.engine.validation.catalogue.structure import EVENT_WITHOUT_OUTGOING, PATH_WITHOUT_END
from saanphaen.engine.validation.checked_file import executable_processes
from saanphaen.engine.validation.expressions import is_variable_path
from saanphaen.engine.validation.unrelated_files import validate_each
from saanphaen.engine.validation.validator import GateResult, forms_inside, is_decision, is_resource, validate

OPEN_WAYS = frozenset({PATH_WITHOUT_END.code, EVENT_WITHOUT_OUTGOING.code})
"""The rule codes for paths that stop without an end event. The standard allows them, but they block approval."""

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
