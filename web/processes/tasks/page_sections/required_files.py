"""What the edition of a task still lacks before it may go on."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from engine import Task
from web.core.composition import Reading
from web.core.task_forms import BoundForm
from web.core.task_forms.bound_form import Control
from web.core.task_panels.briefing import Concern, Severity
from web.core.text import labels
from web.processes.tasks.page_sections.missing_minutes import minutes_advice
from web.processes.tasks.page_sections.newer_drafts import newer_than
from web.processes.tasks.page_sections.substance_question import SUBSTANCE
from workflows.core.errors import DomainError
from workflows.plans.consultation.unamended_drafts import unamended_in
from workflows.plans.editions.duplicate_files import named_twice, rival_books
from workflows.plans.editions.lifecycle import files_of, find_document, find_edition, last_edition
from workflows.plans.editions.required_files import (
    AMENDING,
    COMMITTEE,
    MEETING,
    RESOLVING,
    SENDING_STEPS,
    SIGNING,
    Demand,
    SendingStep,
    missing_ahead,
    missing_at,
)
from workflows.plans.editions.submission_package import ALSO_OF_THE_PLAN
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.handover.omitted_files import carried_reason
from workflows.plans.handover.seal_on_send import reason_asked, stays_in_consultation
from workflows.plans.models import Document, Edition
from workflows.plans.states import EditionState, FileRole


@dataclass(frozen=True, slots=True)
class Lacking:
    """The concerns about an edition, and the field that chooses it."""

    concerns: Sequence[Concern]
    field: str = ""  # name of the field that chooses the edition
    html_id: str = ""
    reason: Control | None = None  # the field for a reason; it knows whether one is needed
    seals: bool = False  # the button sends an edition on
    edition: int | None = None  # that is chosen, or decided on
    unamended: int = 0  # opinions that were accepted, where the chosen edition has the draft that was consulted on
    substance: Control | None = None  # the question whether it changes the substance, where that is asked
    amends: bool = False  # what was consulted on, without that question


def lacking_of(read: Reading, task: Task, form: BoundForm | None) -> Lacking | None:
    """Return what the chosen edition lacks, and mark the field for a reason where that makes one needed."""
    if form is None:
        return None
    choice, reason = edition_choice(form), _reason_control(form)
    chosen = choice.value() if choice else str(task.variables.get("edition"))
    if (task.process_id, task.element_id) == RESOLVING:
        chosen = str(editions_before(read.session, task).get(task.business_key or ""))
    concerns, needs_reason = _lacks(read, task, chosen, form)
    number = int(chosen) if chosen.isdecimal() else None
    if reason is not None:
        reason.needed = needs_reason
    if choice is None:
        return Lacking(concerns, edition=number)
    step = SendingStep(task.process_id, task.element_id)
    unamended = unamended_in(read.session, task.instance_id).get(number, 0) if step == AMENDING and number else 0
    seals = step in (*SENDING_STEPS, MEETING)
    substance = next((one for one in form.controls if one.field.key == SUBSTANCE and not one.hidden), None)
    amends = step == AMENDING and substance is None
    return Lacking(
        concerns, choice.field.name, choice.first_input_id, reason, seals, number, unamended, substance, amends
    )


def told_missing(missing: Mapping[FileRole, Demand], form: BoundForm | None, level: str) -> str:
    """Return which files are missing, and what to do: whoever signs adds none."""
    facts = {"names": labels.file_roles(missing, level), "field": reason_field(form)}
    writes = edition_choice(form) is not None
    if Demand.REQUIRED in missing.values():
        told = _("Still missing: %(names)s. Add the files, then send.", **facts)
        return str(told if writes else _("Still missing: %(names)s. Return the plan to its writers.", **facts))
    if writes:
        return str(_("Still missing: %(names)s. Add the files, or write in “%(field)s” why they are omitted.", **facts))
    return str(_("Still missing: %(names)s. Write in “%(field)s” why they are omitted, or return the plan.", **facts))


def told_reason(refused: DomainError, form: BoundForm | None) -> str:
    """Return why an edition goes on only with a reason."""
    facts = {"number": refused.facts["edition"], "last": refused.facts.get("last"), "field": reason_field(form)}
    if refused.facts["why"] == "older":
        told = _(
            "Edition %(number)s is older than edition %(last)s, which was sent last. Choose a newer one, or write in "
            "“%(field)s” why you are submitting the older one.",
            **facts,
        )
    elif refused.facts["why"] == "newer":
        told = _(
            "Edition %(last)s is newer and would not be submitted. Choose it, or explain in “%(field)s” why you are "
            "submitting edition %(number)s.",
            **facts,
        )
    elif refused.facts["why"] == "copy":
        told = _(
            "Edition %(number)s is a copy of the returned one. Replace a file, or say why in “%(field)s”.", **facts
        )
    else:
        told = _(
            "Edition %(number)s was returned. Send a new one, or write in “%(field)s” why you are resubmitting it "
            "unchanged.",
            **facts,
        )
    return str(told)


def told_twice(names: Sequence[str]) -> str:
    """Return which names stand twice in an edition, and what to do."""
    told = _(
        "This edition contains more than one file called: %(names)s. Leave one, then send.", names=", ".join(names)
    )
    return str(told)


def reason_field(form: BoundForm | None) -> str:
    """Return what the field is called in which somebody gives a reason."""
    control = _reason_control(form)
    return control.field.label if control is not None else str(_("Reason"))


def reason_given(form: BoundForm) -> str:
    """Return what stands in that field."""
    control = _reason_control(form)
    return control.value().strip() if control is not None and not control.hidden else ""


def edition_choice(form: BoundForm | None) -> Control | None:
    """Return the field in which those who write a plan choose its edition."""
    return next((control for control in form.walk() if control.field.reference == "edition"), None) if form else None


def chosen_edition(form: BoundForm | None) -> int | None:
    """Return the number of the edition that a form sends on; None where it sends none."""
    choice = edition_choice(form)
    return int(choice.value()) if choice is not None and choice.value().isdecimal() else None


def _reason_control(form: BoundForm | None) -> Control | None:
    return next((control for control in form.walk() if control.field.key == "comment"), None) if form else None


def _lacks(read: Reading, task: Task, chosen: str, form: BoundForm) -> tuple[list[Concern], bool]:
    """Return what is to be said of an edition, and whether it goes on only with a reason."""
    document = find_document(read.session, task.business_key) if task.business_key else None
    if document is None:
        return [], False
    step = SendingStep(task.process_id, task.element_id)
    edition = find_edition(read.session, document, int(chosen)) if chosen.isdecimal() else None
    is_to_choose = edition is None and edition_choice(form) is not None  # the next begins as a copy of the last
    missing = missing_at(
        read.session, step, document, last_edition(read.session, document) if is_to_choose else edition
    )
    found, asked = [], None
    accepts_carried_reason = step.element_id == SIGNING and Demand.REQUIRED not in missing.values()
    if accepts_carried_reason and edition and carried_reason(read.session, document, edition):
        missing = {}  # The edition's own concerns quote the reason.
    if missing:
        severity = Severity.BLOCKING if Demand.REQUIRED in missing.values() else Severity.WARNING
        advice = minutes_advice(missing, document.plan_key, edition.number) if edition else ""
        words = f"{told_missing(missing, form, document.level)} {advice}"
        found.append(Concern(severity, words, code="missing"))
    if edition is not None:
        if edition_choice(form) is not None and not stays_in_consultation(read.session, step, document, edition):
            asked = reason_asked(read.session, document, edition)
        words = told_reason(asked, form) if asked else _newer(read, document, edition)
        found += [Concern(Severity.WARNING, words, code="edition-choice"), _doubles(read, edition)]
        if ahead := [role for role in missing_ahead(read.session, step, document, edition) if role not in missing]:
            words = f"{_ahead(step, ahead, document.level)} {minutes_advice(ahead, document.plan_key, edition.number)}"
            found.append(Concern(Severity.WARNING, words, code="missing-later"))
    return [one for one in found if one.text], asked is not None or Demand.REASON in missing.values()


def _ahead(step: SendingStep, roles: Sequence[FileRole], level: str) -> str:
    """Return what the signature will ask for, and what it costs to add late what only an edition can hold."""
    told = [
        _(
            "Not with this edition yet: %(names)s. They are required when the plan is signed.",
            names=labels.file_roles(roles, level),
        )
    ]
    if bound := [role for role in roles if role not in ALSO_OF_THE_PLAN]:
        cost = _(
            "Adding %(names)s after the committee has resolved opens a new edition, which needs a new resolution.",
            names=labels.file_roles(bound, level),
        )
        if step.element_id == COMMITTEE:
            told += [cost, _("To avoid that, return the plan for the files before an approval is recorded.")]
        else:
            told += [cost, _("To avoid that, add the files before you send.")]
    return " ".join(told)


def _newer(read: Reading, document: Document, edition: Edition) -> str:
    newer = newer_than(read, document, edition)
    return newer.words if newer is not None else ""


def _doubles(read: Reading, edition: Edition) -> Concern:
    if names := named_twice(read.session, edition):
        return Concern(Severity.BLOCKING, told_twice(names), code="doubles")
    is_draft = edition.state == EditionState.DRAFT
    books = ", ".join(rival_books(files_of(read.session, edition))) if is_draft else ""
    told = _(
        "This edition contains several plan documents: %(names)s. All will be submitted, so remove any old ones first.",
        names=books,
    )
    return Concern(Severity.WARNING, told if books else "", code="doubles")
