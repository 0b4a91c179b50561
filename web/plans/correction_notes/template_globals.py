"""The functions with which templates show correction notes and link to the page that adds one."""

from __future__ import annotations

from flask import Flask, url_for
from flask_login import current_user

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.display.correction_notes import correction_texts, describe_correction
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.plans.models import Decision, Document
from saanphaen.workflows.plans.process.correction_notes import related
from saanphaen.workflows.plans.process.correction_notes.errors import OriginalNotFound
from saanphaen.workflows.plans.process.correction_notes.originals import correctable_original, may_correct
from saanphaen.workflows.plans.queries.registers import DecisionView
from saanphaen.workflows.plans.rules.correction_notes import (
    OriginalKind,
    corrected_original_of_signature,
    corrected_tasks_by_decision,
)


def install_correction_notes(app: Flask) -> None:
    """Make the functions available to templates."""
    helpers = (
        correction_texts,
        correction_url,
        corrected_task_of,
        signature_corrections,
        public_plan_corrections,
        sealed_file_corrections,
        case_corrections,
        step_corrections,
    )
    app.jinja_env.globals.update({helper.__name__: helper for helper in helpers})


def correction_url(kind: str, key: str | int, capacity: str | None = None, back: str | None = None) -> str:
    """Return the URL for adding a note, or an empty string if the user may not add one.

    A list passes the author's `capacity`, which saves the queries of the full check.
    """
    if capacity is None:
        try:
            with current_or_new_reading() as read:
                correctable_original(read, current_user.actor, kind, str(key))
        except OriginalNotFound:
            return ""
    elif not may_correct(kind, capacity, current_user.actor.groups):
        return ""
    return url_for("corrections.add", original_kind=kind, original_key=key, next=back)


def corrected_task_of(decision: Decision | DecisionView) -> str | None:
    """Return the task whose notes belong to a decision."""
    with current_or_new_reading() as read:
        return decision.task_id or corrected_tasks_by_decision(read.session).get(decision.id)


def signature_corrections(task_id: str, *, is_public: bool = False) -> list[str]:
    """Describe the notes on a signature, whether it was given online or on paper."""
    with current_or_new_reading() as read:
        return correction_texts(*corrected_original_of_signature(read.session, task_id), is_public=is_public)


def public_plan_corrections(document: Document) -> list[str]:
    """Describe the notes on a plan's signatures and announcement."""
    with current_or_new_reading() as read:
        notes = related.corrections_of_public_plan(read.session, document)
        return [f"{translated(step.name)} · {describe_correction(read, note)}" for note, step in notes.items()]


def step_corrections(plan_key: str, element_id: str, unit: str = "") -> list[str]:
    """Describe the notes on what was last entered in a plan's step, or in one office's reply."""
    with current_or_new_reading() as read:
        return correction_texts(
            OriginalKind.TASK, related.corrected_task_of_step(read.session, plan_key, element_id, unit)
        )


def sealed_file_corrections(pdf: bytes) -> list[str]:
    """Describe the notes on a file that this installation has sealed."""
    with current_or_new_reading() as read:
        return [describe_correction(read, note) for note in related.corrections_of_sealed_file(read.session, pdf)]


def case_corrections(instance_id: str) -> list[str]:
    """Describe the notes on the completed tasks of a case."""
    with current_or_new_reading() as read:
        return [describe_correction(read, note) for note in related.corrections_of_case(read, instance_id)]
