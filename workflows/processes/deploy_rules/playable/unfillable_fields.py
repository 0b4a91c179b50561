"""Finds required form fields that accept no answer, so that nobody can complete their task."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from saanphaen.engine import Problem, Process, Rule, Severity
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.organization.assignees import FEATURE_PROCESSES, is_standalone
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms
from saanphaen.workflows.processes.deploy_rules.lost_results import names_read
from saanphaen.workflows.processes.deploy_rules.playable.supplied_names import supplied_names

FIELD_UNFILLABLE: Final = Rule(
    "field_unfillable",
    "The field `{name}` is required, but it offers nothing to choose or its limits allow no answer.",
    "Correct its options or limits, or make it optional. To ask for a file outside a plan, use an upload field.",
    Severity.WARNING,
)


def unfillable_fields(process: Process, files: Mapping[str, bytes]) -> Iterator[Problem]:
    """Yield a warning for each such field of each task."""
    forms = read_forms(files)
    for task in process.elements.values():
        form = forms.get(task.user_task.form_id or "", {}) if task.user_task else {}
        for field in _required_fields(form):
            if _has_crossed_limits(mapping(field.get("validate"))) or _has_no_options(field, process, files):
                yield FIELD_UNFILLABLE.problem(element_id=task.id, name=field.get("label") or field.get("key"))


def _required_fields(group: Mapping[str, object]) -> Iterator[Mapping[str, object]]:
    components = group.get("components")
    for field in map(mapping, components if isinstance(components, list) else ()):
        if True in (field.get("disabled"), field.get("readonly"), mapping(field.get("saanphaen")).get("shown")):
            continue
        if mapping(field.get("validate")).get("required") is True:
            yield field
        yield from _required_fields(field)


def _has_crossed_limits(rules: Mapping[str, object]) -> bool:
    limits = ((rules.get("min"), rules.get("max")), (rules.get("minLength"), rules.get("maxLength")))
    return any(isinstance(low, int | float) and isinstance(high, int | float) and low > high for low, high in limits)


def _has_no_options(field: Mapping[str, object], process: Process, files: Mapping[str, bytes]) -> bool:
    if mapping(field.get("saanphaen")).get("reference") in ("file", "edition"):  # These are records of a plan.
        return process.id in FEATURE_PROCESSES or is_standalone(process)
    if field.get("type") not in ("radio", "select", "checklist") or field.get("values"):
        return False
    source = str(field.get("valuesKey") or field.get("valuesExpression") or "").removeprefix("=")
    if not source:
        return True
    names = names_read(source)
    return (
        bool(names) and is_standalone(process) and names.isdisjoint(supplied_names(process, files, with_answers=True))
    )
