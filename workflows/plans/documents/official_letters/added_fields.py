"""Lets letters print the fields that an office has added to the forms of a plan's processes.

A layout names such a field by its label, or by its step and label if several steps use that label. Files, references to
records and the rows of lists cannot be printed.
"""

from __future__ import annotations

import datetime as dt
import json
import re
from collections import Counter
from collections.abc import Iterator, Mapping
from decimal import Decimal
from functools import lru_cache
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import select

from saanphaen.engine import TaskState
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.organization.form_fields import fields_of
from saanphaen.workflows.plans.documents.official_letters.context import LetterContext
from saanphaen.workflows.plans.documents.rendering.fields import FIELD
from saanphaen.workflows.plans.documents.rendering.layout import require_one_of
from saanphaen.workflows.plans.documents.rendering.letter_kinds import PROCESSES
from saanphaen.workflows.plans.documents.rendering.letter_layout import ADDED_FIELD
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.models import PlanStep
from saanphaen.workflows.plans.rules.registry_numbers import numbered_completions
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_ROWS: Final = 1_000
_SPACE_OR_SYNTAX: Final = re.compile(r"[\s{}|\\]+")


class _AddedField(NamedTuple):
    step_id: str
    short_name: str
    full_name: str
    schema: Mapping[str, object]


def added_field_names(read: UnitOfWork) -> list[str]:
    """Return the name by which a layout prints each added field of the versions in force."""
    versions = read.deployments.find(latest_only=True, limit=_MAX_ROWS)
    fields = (field for version in versions if version.key in PROCESSES for field in _added_fields(read, version.id))
    short_names = {field.full_name: field.short_name for field in fields}
    uses = Counter(short_names.values())
    return sorted(short if uses[short] == 1 else full for full, short in short_names.items())


def require_known_added_fields(read: UnitOfWork, layout: str) -> None:
    """Raise `NotPrinted` if a layout names an added field that no version of a plan's processes has."""
    used = [
        (line_number, name)
        for line_number, line in enumerate(layout.split("\n"), 1)
        for name in FIELD.findall(line)
        if name.startswith(ADDED_FIELD) and not line.lstrip().startswith("#")
    ]
    if not used:
        return
    versions = (version for key in PROCESSES for version in read.deployments.find(process_id=key, limit=_MAX_ROWS))
    fields = (field for version in versions for field in _added_fields(read, version.id))
    known = {f"{{{name}}}" for field in fields for name in (field.short_name, field.full_name)}
    for line_number, name in used:
        require_one_of(f"{{{name}}}", known, line_number)


def added_field_texts(read: UnitOfWork, context: LetterContext, style: DocumentStyle) -> dict[str, str]:
    """Return each added field's latest answer up to the letter's own task. A later blank answer clears the field."""
    steps = select(PlanStep.task_id).where(
        PlanStep.document_id == context.document.id, PlanStep.process_id.in_(PROCESSES), PlanStep.done_at <= context.at
    )
    task_ids = read.session.scalars(steps.order_by(PlanStep.done_at.desc(), PlanStep.id.desc()).limit(_MAX_ROWS)).all()
    tasks = read.tasks.named(task_ids)
    earlier = [tasks[key] for key in reversed(task_ids) if key in tasks and tasks[key].state is TaskState.COMPLETED]
    answers = {
        text(entry.details, "task"): mapping(entry.details.get("variables"))
        for instance_id in {task.instance_id for task in earlier}
        for entry in reversed(numbered_completions(read, instance_id))
    }
    answers[context.task.id] = context.form_values
    answered = [*earlier, context.task]
    fields = {version: list(_added_fields(read, version)) for version in {task.definition_id for task in answered}}
    texts: dict[str, str] = {}
    for task in answered:
        for field in fields[task.definition_id]:
            if field.step_id == task.element_id:
                value = _value_at(answers.get(task.id), text(field.schema, "key"))
                texts |= dict.fromkeys((field.short_name, field.full_name), format_answer(field.schema, value, style))
    return texts


def format_answer(field: Mapping[str, object], value: object, style: DocumentStyle) -> str:
    """Return an answer in Thai. Numbers and dates use the style's digits, and typed text stays as it is."""
    if isinstance(value, list | tuple):
        return ", ".join(format_answer(field, item, style) for item in value)
    labels = {str(option.get("value")): text(option, "label") for option in rows(field.get("values"))}
    match value:
        case bool():
            printed = "ใช่" if value else "ไม่ใช่"
        case int() | float() | Decimal():
            printed = style.number(f"{Decimal(str(value)):,f}")
        case dt.datetime():
            moment = value.astimezone(BANGKOK) if value.tzinfo else value
            printed = f"{style.day(moment.date())} เวลา {format_answer(field, moment.time(), style)}"
        case dt.date():
            printed = style.day(value)
        case dt.time():
            printed = style.number(f"{value:%H.%M} น.")
        case _:
            printed = str(value or "")
    return labels.get(str(value), printed)


def _value_at(answers: object, key: str) -> object:
    for part in key.split("."):
        answers = mapping(answers).get(part)
    return answers


def _added_fields(read: UnitOfWork, definition_id: int) -> Iterator[_AddedField]:
    forms = read_forms(read.deployments.files(definition_id))
    for step in read.deployments.process(definition_id).elements.values():
        form_id = (step.user_task.form_id if step.user_task else None) or ""
        for field in fields_of(forms.get(form_id, {})):
            is_record = field.get("type") == "filepicker" or "reference" in mapping(field.get("saanphaen"))
            if is_record or field.get("readonly") or field["key"] in _shipped_keys(form_id):
                continue
            label = text(field, "label") or text(field, "dateLabel") or text(field, "timeLabel") or text(field, "key")
            yield _AddedField(step.id, _name(label), _name(f"{step.name or step.id}/{label}"), field)


def _name(label: str) -> str:
    return ADDED_FIELD + _SPACE_OR_SYNTAX.sub(" ", label).strip()


@lru_cache(maxsize=256)
def _shipped_keys(form_id: str) -> frozenset[object]:
    return frozenset(field["key"] for field in fields_of(json.loads(definitions.form(form_id) or b"{}")))
