"""Adapts the forms of the steps that hand a plan on, up to its signature.

A form may gain a field that asks why required files are missing, an explanation of how the signed plan is dispatched,
or a hint.

This is done when a form is read, because running instances keep their stored forms.
"""

from __future__ import annotations

from dataclasses import replace

from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms.schema import Field, FieldType, FormSchema
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.dispatch import dispatch_instruction
from saanphaen.web.processes.tasks.page_sections.missing_minutes import minutes_advice
from saanphaen.web.processes.tasks.page_sections.substance_question import SUBSTANCE
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.editions.lifecycle import find_document, find_edition, last_edition
from saanphaen.workflows.plans.editions.required_files import AMEND_DRAFT_STEP, COMMITTEE_STEP, SIGNING_STEP_IDS
from saanphaen.workflows.plans.handover.omitted_files import BEFORE_SIGNATURE, OMISSION_REASON, files_to_explain
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number


def adapt_handover_form(read: Reading, task: Task, schema: FormSchema, *, for_page: bool) -> FormSchema:
    """Return an open task's form with the texts and fields that its plan needs."""
    step = (task.process_id, task.element_id)
    if task.ended_at is not None:
        return schema
    if step in BEFORE_SIGNATURE:
        # A page can show the question after a refusal, but a script that does not know the field cannot.
        can_answer = for_page or TaskSubmission().has_omission_reason
        return _with_omission_reason(read, task, schema) if can_answer else schema
    # An installation that serves only one unit has to dispatch the plan to the national level.
    if task.element_id in SIGNING_STEP_IDS and served_unit_code(read.session) != NATION:
        return _with_dispatch(schema, dispatch_instruction(task.due_at))
    if step == AMEND_DRAFT_STEP:
        hint = _("The committee can read the changes and your answers to the opinions. You need not repeat them here.")
        fields = (
            replace(field, hint=field.hint or hint) if field.key == "comment" else field for field in schema.fields
        )
        return replace(schema, fields=tuple(fields))
    return schema


def _with_dispatch(schema: FormSchema, explanation: str) -> FormSchema:
    """Add the explanation of how the plan is dispatched to the "sign" outcome, or to the confirmation."""
    if (outcome := schema.outcome) is None:
        return replace(schema, confirm=explanation)
    options = (
        replace(option, explain=explanation) if option.value == DecisionOutcome.SIGN else option
        for option in outcome.options
    )
    reworded = replace(outcome, options=tuple(options))
    return replace(schema, fields=tuple(reworded if field is outcome else field for field in schema.fields))


def _with_omission_reason(read: Reading, task: Task, schema: FormSchema) -> FormSchema:
    """Add a field that asks why files are missing, if the edition lacks any that need a reason."""
    document = find_document(read.session, task.business_key or "")
    if document is None:
        return schema
    if task.element_id == COMMITTEE_STEP and not document.is_action_plan:
        edition = find_edition(read.session, document, last_submitted_number(read.session, document) or 0)
    else:
        edition = last_edition(read.session, document)
    # The field is hidden for answers with which the plan does not go on to the signer.
    if task.element_id == COMMITTEE_STEP:
        avoids_signer = f'outcome = "{DecisionOutcome.RETURN}" or outcome = "{DecisionOutcome.DEFER}"'
    else:
        avoids_signer = f"{SUBSTANCE} = true"
    if edition is None or not (missing := files_to_explain(read.session, document, edition)):
        return schema
    hint = _("The signer reads this reason. It is not needed once a planner has attached the files.")
    reason = Field(
        index=max((part.index for field in schema.walk() for part in (field, *field.children)), default=0) + 1,
        type=FieldType.TEXTAREA,
        key=OMISSION_REASON,
        label=_("Reason for submitting without: %(names)s", names=labels.file_roles(missing, document.level)),
        hint=f"{hint} {minutes_advice(missing, document.plan_key, edition.number)}".strip(),
        max_length=1000,
        height=2,
        required=True,
        hide=f"={avoids_signer}",
    )
    return replace(schema, fields=(*schema.fields, reason))
