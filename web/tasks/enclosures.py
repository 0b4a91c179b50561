"""What the edition of a task still lacks before it may go on: listed before the button that sends it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from engine import Task
from web import labels
from web.composition import Reading
from web.task_forms import BoundForm
from web.task_forms.bound import Control
from workflows.plans.documents import find_document, find_edition
from workflows.plans.doubles import named_twice, rival_books
from workflows.plans.enclosures import Demand, SendingStep, missing_at
from workflows.plans.models import Edition
from workflows.plans.states import FileRole


@dataclass(frozen=True, slots=True)
class Lacking:
    """What is to be said before the button, and which field asks for it anew."""

    words: str
    field: str = ""  # name of the field that chooses the edition
    html_id: str = ""


def lacking_of(read: Reading, task: Task, form: BoundForm | None) -> Lacking | None:
    """Return what the chosen edition lacks; None where the step sends no edition on."""
    if form is None:
        return None
    choice = edition_choice(form)
    if choice is None:
        return Lacking(_lacks(read, task, str(task.variables.get("edition") or ""), form))
    return Lacking(_lacks(read, task, choice.value(), form), choice.field.name, choice.first_input_id)


def told_missing(missing: Mapping[FileRole, Demand], form: BoundForm | None) -> str:
    """Return which files are missing, and what to do: whoever signs adds none."""
    facts = {"names": ", ".join(str(labels.label(labels.FILE_ROLES, role)) for role in missing)}
    facts["field"] = reason_field(form)
    writes = edition_choice(form) is not None
    if Demand.REQUIRED in missing.values():
        told = _("Still missing: %(names)s. Add the files, then send.", **facts)
        return str(told if writes else _("Still missing: %(names)s. Return the plan to its writers.", **facts))
    if writes:
        return str(_("Still missing: %(names)s. Add the files, or write in “%(field)s” why it goes without.", **facts))
    return str(_("Still missing: %(names)s. Write in “%(field)s” why it goes without, or return the plan.", **facts))


def told_twice(names: Sequence[str]) -> str:
    """Return which names stand twice in an edition, and what to do."""
    told = _("This edition holds more than one file called: %(names)s. Leave one, then send.", names=", ".join(names))
    return str(told)


def reason_field(form: BoundForm | None) -> str:
    """Return what the field is called in which somebody gives a reason."""
    known = (control.field.label for control in form.walk() if control.field.key == "comment") if form else iter(())
    return next(known, str(_("Reason")))


def edition_choice(form: BoundForm | None) -> Control | None:
    """Return the field in which those who write a plan choose its edition."""
    return next((control for control in form.walk() if control.field.reference == "edition"), None) if form else None


def chosen_edition(form: BoundForm | None) -> int | None:
    """Return the number of the edition that a form sends on; None where it sends none."""
    choice = edition_choice(form)
    return int(choice.value()) if choice is not None and choice.value().isdecimal() else None


def _lacks(read: Reading, task: Task, chosen: str, form: BoundForm) -> str:
    document = find_document(read.session, task.business_key) if task.business_key else None
    if document is None:
        return ""
    edition = find_edition(read.session, document, int(chosen)) if chosen.isdecimal() else None
    missing = missing_at(read.session, SendingStep(task.process_id, task.element_id), document, edition)
    lines = [told_missing(missing, form) if missing else "", _doubles(read, edition) if edition is not None else ""]
    return " ".join(filter(None, lines))


def _doubles(read: Reading, edition: Edition) -> str:
    if names := named_twice(read.session, edition):
        return told_twice(names)
    books = ", ".join(rival_books(read.session, edition))
    told = _("This edition holds several plan documents: %(names)s. All go on; take an old one out first.", names=books)
    return str(told) if books else ""
