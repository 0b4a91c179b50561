"""Who comes to a position: somebody of the register, or a new person, asked for in one form."""

from __future__ import annotations

from collections.abc import Mapping

from flask import request
from flask_babel import gettext as _

from web.core.composition import Reading, directory
from web.core.forms.page_forms import add_error, choice_field, choices, person_field, text_field, with_own
from web.core.forms.people_picker import People, anybody
from web.core.task_forms import BoundForm, TaskForm
from web.organization.staffing.forms import stored_values, title_field
from web.organization.staffing.periods import known_days
from web.organization.staffing.staff_members.shared_emails import asks_sharing, check_address, sharing_field
from workflows.organization.approvals.stored_forms import StoredForm
from workflows.organization.directory.staff import people_named, terms_of
from workflows.organization.people_search import Among, Others
from workflows.organization.roles import split_group
from workflows.organization.staffing.appointments import Candidate

LEAVES, KEEPS = "leaves", "keeps"
OTHER = "other"


def who_fields(read: Reading, typed: Mapping[str, str]) -> list[Mapping[str, object]]:
    """Return the fields that ask who comes: somebody of the register or a new person, and the title of the job."""
    present = [(LEAVES, str(_("end the day before"))), (KEEPS, str(_("continue alongside")))]
    held = choice_field("present", _("This person's current positions"), required=False, values=choices(present))
    known = [_one_of(person_field("person", _("Person"))), with_own(_one_of({**held, "type": "radio"}), onceFound=True)]
    new: list[Mapping[str, object]] = [_one_of(text_field("name", _("Title, name and surname"), longest=200))]
    if same := people_named(read.session, typed.get("v:name", ""), read.now):
        options = [*((one.person, _told(read, one.person)) for one in same), (OTHER, str(_("somebody else")))]
        asked = choice_field("same", _("Which person with this name"), values=choices(options))
        new.append({**asked, "type": "radio"})
    new.append(email_field(_("Email address")))
    if asks_sharing(read):
        new.append(sharing_field())
    return [
        {"type": "group", "label": _("Somebody who is in the register"), "components": known},
        {"type": "group", "label": _("Or a new person"), "components": new},
        title_field(),
    ]


def whoever(read: Reading, position: str) -> People:
    """Return who can come to a position: everybody, also who has left."""
    return anybody(read, near=[split_group(position)[1]], left=True)


def _one_of(field: Mapping[str, object]) -> dict[str, object]:
    """Return a field of some of which one is needed."""
    return with_own({**field, "validate": {"required": False, "maxLength": 200}}, oneOf=True)


def _told(read: Reading, person: str) -> str:
    """Return who somebody is, in words: name, position or when they left, and what they were last."""
    found = directory().find_choosable(read.session, person, Among(others=Others.EVERYBODY, left=True), read.now)
    if found is None:
        return person
    last = "" if _held_words(read, person) else _last_held(read, person)
    return " · ".join(filter(None, (found.name, found.title, last)))


def _last_held(read: Reading, person: str) -> str:
    holdings, _orders = terms_of(read.session, person, limit=1)
    return directory().group_title(read.session, holdings[0].position) if holdings else ""


def email_field(label: str) -> dict[str, object]:
    """Return the field `email`, which may stay empty."""
    return {**text_field("email", label), "validate": {"maxLength": 200, "validationType": "email"}}


def submit_who(read: Reading, form: TaskForm) -> BoundForm:
    """Check what was typed, and say beside the fields what is wrong with who comes.

    A new person counts where something stands in the search as well, by which nobody was chosen.
    """
    typed = request.form.to_dict(flat=False)
    bound = form.submit(known_days(read), typed)
    search = next(control for control in bound.walk() if control.field.key == "person")
    is_open = search.lookup is not None and search.lookup.wrong and not search.lookup.searched
    if is_open and request.form.get("v:name", "").strip() and not any(typed.get(search.field.name, ())):
        del typed[f"{search.field.name}:text"]
        bound = form.submit(known_days(read), typed)
    _check_who(read, bound)
    return bound


def _check_who(read: Reading, bound: BoundForm) -> None:
    if bound.errors:
        return
    name, person = str(bound.values.get("name") or "").strip(), _known(bound.values)
    if bound.values.get("person") and name:
        add_error(bound, "name", _("Choose somebody or enter a new name, not both."))
    elif not person and not name:
        add_error(bound, "person", _("Choose a person, or enter the name of a new person."))
    elif person and not bound.values.get("present") and (held := _held_words(read, person)):
        add_error(bound, "present", _("Say whether this ends: %(positions)s.", positions=held))
    if name and not person:
        check_address(read, bound)


def _known(values: Mapping[str, object]) -> str:
    """Return who of the register comes: chosen, or recognised by the name; empty for a new person."""
    same = str(values.get("same") or OTHER)
    return str(values.get("person") or "") or ("" if same == OTHER else same)


def _held_words(read: Reading, person: str) -> str:
    """Return what somebody is today, in words; empty for one without a position."""
    held = [one for one in directory().capacities_of(read.session, person, read.now) if not one.acting]
    return ", ".join(one.title for one in held)


def stored_who(read: Reading, form: TaskForm, sent: StoredForm) -> Mapping[str, object]:
    """Read such a form that an earlier release stored. A new name overrides text that was left in the search."""
    ignored = "v:person:text" if sent.first("v:name").strip() else ""
    return stored_values(form, known_days(read), {name: texts for name, texts in sent.form.items() if name != ignored})


def candidate_of(values: Mapping[str, object]) -> Candidate:
    """Return the known or new person that a valid form names."""
    if person := _known(values):
        return Candidate(person, leaves_positions=values.get("present") == LEAVES)
    return Candidate(name=str(values["name"]), email=str(values.get("email") or ""))
