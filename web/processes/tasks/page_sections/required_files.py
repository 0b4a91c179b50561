"""Checks what a task's edition (a numbered version of a plan) still needs before it is submitted or signed.

Each step demands certain kinds of files (`FileRole`). A `Demand.REQUIRED` file blocks the step, while a `Demand.REASON`
file may be omitted with a reason. A `Concern` is one warning on the task page.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.core.task_forms.bound_form import Control
from saanphaen.web.core.task_panels.briefing import Concern, Severity
from saanphaen.web.core.text import labels
from saanphaen.web.processes.tasks.page_sections.missing_minutes import minutes_advice
from saanphaen.web.processes.tasks.page_sections.newer_drafts import describe_newer_draft
from saanphaen.web.processes.tasks.page_sections.substance_question import SUBSTANCE
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.consultation.unamended_drafts import find_unamended_editions
from saanphaen.workflows.plans.editions.duplicate_files import duplicate_file_names, multiple_book_names
from saanphaen.workflows.plans.editions.lifecycle import files_of, find_document, find_edition, last_edition
from saanphaen.workflows.plans.editions.required_files import (
    ACTION_PLAN_RESOLUTION_STEP,
    AMEND_DRAFT_STEP,
    COMMITTEE_STEP,
    PLAN_MEETING_STEP,
    SENDING_STEPS,
    SIGN_SUBMISSION_STEP,
    Demand,
    SendingStep,
    missing_files_at_step,
    missing_files_for_signing,
)
from saanphaen.workflows.plans.editions.submission_package import PLAN_LEVEL_ROLES
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.handover.newer_drafts import find_newer_draft
from saanphaen.workflows.plans.handover.omitted_files import previous_omission_reason
from saanphaen.workflows.plans.handover.seal_on_send import reason_required_error, stays_in_consultation
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.states import EditionState, FileRole


@dataclass(frozen=True, slots=True)
class EditionCheck:
    """The concerns about an edition, and the field that chooses it."""

    concerns: Sequence[Concern]
    field: str = ""  # name of the field that chooses the edition
    html_id: str = ""
    reason: Control | None = None  # The field for a reason. Its `needed` flag says whether one is required.
    submits_edition: bool = False  # Completing the task submits an edition.
    edition: int | None = None  # The number of the edition that is chosen or decided on.
    # The number of accepted opinions, if the edition still has the draft from the consultation.
    unapplied_opinion_count: int = 0
    substance_control: Control | None = None  # The field that asks whether the substance has changed, if any.
    is_amendment: bool = False  # The task amends the plan after consultation, and does not ask about the substance.


def check_task_edition(read: Reading, task: Task, form: BoundForm | None) -> EditionCheck | None:
    """Return what the chosen edition lacks, and mark the reason field as required if necessary."""
    if form is None:
        return None
    choice = find_edition_control(form)
    reason = _reason_control(form)
    chosen = choice.value() if choice else str(task.variables.get("edition"))
    # For the committee's resolution on an action plan, the edition is the one on which the task decides.
    if (task.process_id, task.element_id) == ACTION_PLAN_RESOLUTION_STEP:
        chosen = str(editions_for_task(read.session, task).get(task.business_key or ""))
    concerns, needs_reason = _edition_concerns(read, task, chosen, form)
    number = int(chosen) if chosen.isdecimal() else None
    if reason is not None:
        reason.needed = needs_reason
    if choice is None:
        return EditionCheck(concerns, edition=number)
    step = SendingStep(task.process_id, task.element_id)
    unamended = (
        find_unamended_editions(read.session, task.instance_id).get(number, 0)
        if step == AMEND_DRAFT_STEP and number
        else 0
    )
    seals = step in (*SENDING_STEPS, PLAN_MEETING_STEP)
    substance = next(
        (control for control in form.controls if control.field.key == SUBSTANCE and not control.hidden), None
    )
    amends = step == AMEND_DRAFT_STEP and substance is None
    return EditionCheck(
        concerns=concerns,
        field=choice.field.name,
        html_id=choice.first_input_id,
        reason=reason,
        submits_edition=seals,
        edition=number,
        unapplied_opinion_count=unamended,
        substance_control=substance,
        is_amendment=amends,
    )


def describe_missing_files(missing: Mapping[FileRole, Demand], form: BoundForm | None, level: str) -> str:
    """Describe the missing files and what to do. A signer cannot add files, only return the plan."""
    facts = {"names": labels.file_roles(missing, level), "field": reason_field_label(form)}
    is_author = find_edition_control(form) is not None
    if is_author and missing.get(FileRole.PLAN) is Demand.REQUIRED:
        return str(
            _(
                "Still missing: %(names)s. Write at least one chapter (in an action plan, add a project), or upload "
                "the plan.",
                **facts,
            )
        )
    can_return = can_return_plan(form)
    if Demand.REQUIRED not in missing.values() and _reason_control(form) is not None:
        message = (
            _("Still missing: %(names)s. Write in “%(field)s” why they are omitted, or return the plan.", **facts)
            if can_return and not is_author
            else _("Still missing: %(names)s. Add the files, or write in “%(field)s” why they are omitted.", **facts)
        )
    elif is_author:
        message = _("Still missing: %(names)s. Add the files, then send.", **facts)
    elif can_return:
        message = _("Still missing: %(names)s. Return the plan to its writers.", **facts)
    else:
        message = _("Still missing: %(names)s. A planner must add the files under the plan's Documents.", **facts)
    return str(message)


def explain_reason_required(error: DomainError, form: BoundForm | None) -> str:
    """Explain why an edition can be submitted only with a reason."""
    facts = {"number": error.facts["edition"], "last": error.facts.get("last"), "field": reason_field_label(form)}
    if error.facts["why"] == "older":
        message = _(
            "Edition %(number)s is older than edition %(last)s, which was sent last. Choose a newer one, or write in "
            "“%(field)s” why you are submitting the older one.",
            **facts,
        )
    elif error.facts["why"] == "newer":
        message = _(
            "Edition %(last)s is newer and would not be submitted. Choose it, or explain in “%(field)s” why you are "
            "submitting edition %(number)s.",
            **facts,
        )
    elif error.facts["why"] == "copy":
        message = _(
            "Edition %(number)s is a copy of the returned one. Change its content or files, or say why in “%(field)s”.",
            **facts,
        )
    else:
        message = _(
            "Edition %(number)s was returned. Correct the plan and choose the new edition, or write in “%(field)s” "
            "why you are resubmitting it unchanged.",
            **facts,
        )
    return str(message)


def describe_duplicate_files(names: Sequence[str]) -> str:
    """Describe the file names that occur more than once in an edition, and what to do."""
    message = _(
        "This edition contains more than one file called: %(names)s. Remove all but one.", names=", ".join(names)
    )
    return str(message)


def reason_field_label(form: BoundForm | None) -> str:
    """Return the label of the field in which the user gives a reason."""
    control = _reason_control(form)
    return control.field.label if control is not None else str(_("Reason"))


def read_entered_reason(form: BoundForm) -> str:
    """Return the text in the reason field."""
    control = _reason_control(form)
    return control.value().strip() if control is not None and not control.hidden else ""


def find_edition_control(form: BoundForm | None) -> Control | None:
    """Return the field in which the planners choose an edition."""
    return next((control for control in form.walk() if control.field.reference == "edition"), None) if form else None


def can_return_plan(form: BoundForm | None) -> bool:
    """Return whether a form has the decision that returns the plan to its writers."""
    decision = form.outcome_control if form is not None else None
    return decision is not None and any(option.value == DecisionOutcome.RETURN for option in decision.options)


def chosen_edition(form: BoundForm | None) -> int | None:
    """Return the number of the edition that a form submits, or None if it submits none."""
    choice = find_edition_control(form)
    return int(choice.value()) if choice is not None and choice.value().isdecimal() else None


def _reason_control(form: BoundForm | None) -> Control | None:
    return next((control for control in form.walk() if control.field.key == "comment"), None) if form else None


def _edition_concerns(read: Reading, task: Task, chosen: str, form: BoundForm) -> tuple[list[Concern], bool]:
    """Return the concerns about an edition, and whether submitting it requires a reason."""
    document = find_document(read.session, task.business_key) if task.business_key else None
    if document is None:
        return [], False
    step = SendingStep(task.process_id, task.element_id)
    edition = find_edition(read.session, document, int(chosen)) if chosen.isdecimal() else None
    # A new edition starts as a copy of the last.
    is_unchosen = edition is None and find_edition_control(form) is not None
    missing = missing_files_at_step(
        read.session, step, document, last_edition(read.session, document) if is_unchosen else edition
    )
    concerns = []
    reason_error = None
    # The signer need not give a reason for missing files if an earlier step has given one.
    accepts_carried_reason = step.element_id == SIGN_SUBMISSION_STEP and Demand.REQUIRED not in missing.values()
    if accepts_carried_reason and edition and previous_omission_reason(read.session, document, edition):
        missing = {}  # The edition's own concerns quote the reason.
    if missing:
        severity = Severity.BLOCKING if Demand.REQUIRED in missing.values() else Severity.WARNING
        advice = minutes_advice(missing, document.plan_key, edition.number) if edition else ""
        message = f"{describe_missing_files(missing, form, document.level)} {advice}"
        concerns.append(Concern(severity, message, code="missing"))
    if edition is not None:
        if find_edition_control(form) is not None and not stays_in_consultation(read.session, step, document, edition):
            reason_error = reason_required_error(read.session, document, edition)
        message = (
            explain_reason_required(reason_error, form)
            if reason_error
            else _newer_draft_warning(read, document, edition)
        )
        concerns += [Concern(Severity.WARNING, message, code="edition-choice"), _duplicate_files_concern(read, edition)]
        if needed_later := [
            role for role in missing_files_for_signing(read.session, step, document, edition) if role not in missing
        ]:
            files_note = _describe_files_needed_later(step, needed_later, document.level)
            message = f"{files_note} {minutes_advice(needed_later, document.plan_key, edition.number)}"
            concerns.append(Concern(Severity.WARNING, message, code="missing-later"))
    needs_reason = reason_error is not None or Demand.REASON in missing.values()
    return [concern for concern in concerns if concern.text], needs_reason


def _describe_files_needed_later(step: SendingStep, roles: Sequence[FileRole], level: str) -> str:
    """Describe the files that signing will require, and warn if adding them later needs a new edition."""
    sentences = [
        _(
            "Not with this edition yet: %(names)s. They are required when the plan is signed.",
            names=labels.file_roles(roles, level),
        )
    ]
    if edition_roles := [role for role in roles if role not in PLAN_LEVEL_ROLES]:
        cost = _(
            "Adding %(names)s after the committee has resolved opens a new edition, which needs a new resolution.",
            names=labels.file_roles(edition_roles, level),
        )
        if step.element_id == COMMITTEE_STEP:
            sentences += [cost, _("To avoid that, return the plan for the files before an approval is recorded.")]
        else:
            sentences += [cost, _("To avoid that, add the files before you send.")]
    return " ".join(sentences)


def _newer_draft_warning(read: Reading, document: Document, edition: Edition) -> str:
    newer = find_newer_draft(read.session, document.plan_key, edition.number, current_user.actor.capacity)
    return describe_newer_draft(newer) if newer is not None else ""


def _duplicate_files_concern(read: Reading, edition: Edition) -> Concern:
    """Return the concern about duplicate file names or several plan documents. Its text is empty if there are none."""
    if names := duplicate_file_names(read.session, edition):
        return Concern(Severity.BLOCKING, describe_duplicate_files(names), code="doubles")
    is_draft = edition.state == EditionState.DRAFT
    books = ", ".join(multiple_book_names(files_of(read.session, edition))) if is_draft else ""
    message = _(
        "This edition contains several plan documents: %(names)s. All will be submitted, so remove any old ones first.",
        names=books,
    )
    return Concern(Severity.WARNING, message if books else "", code="doubles")
