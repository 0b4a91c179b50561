"""A person: every position held, and what changes: name and address, another position, the end."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from functools import cache
from typing import Any, Final

from flask import abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading
from web.core.display.change_authors import who_did
from web.core.forms.change_commands import submit_change
from web.core.forms.page_forms import (
    add_error,
    choice_field,
    choices,
    page_form,
    position_field,
    reason_field,
    schema,
    text_field,
)
from web.core.forms.people_picker import Positions
from web.core.http.preferences import select_locale
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm, TaskForm
from web.core.task_forms.schema import FormSchema, set_apart
from web.core.text.formatting import bangkok_date, long_date
from web.organization.staffing.confirmations import submit_and_confirm
from web.organization.staffing.edit_conflicts import carried, tell_changes, was_shown
from web.organization.staffing.forms import refusal, stored_values, title_field
from web.organization.staffing.periods import first_day_field, known_days, last_day_field
from web.organization.staffing.permissions import own_rules, who_staffs
from web.organization.staffing.staff_members.corrections import (
    ACTS,
    CALL_OFF,
    CORRECT,
    GO_ON,
    RETURN,
    chosen_holding,
    correction_of,
    open_correction,
    stored_correction,
    submit_correction,
)
from web.organization.staffing.staff_members.person_field import email_field
from web.organization.staffing.staff_members.shared_emails import asks_sharing, check_address, sharing_field
from web.organization.staffing.terms import as_corrected, as_terms
from web.organization.staffing.views import blueprint
from workflows.core.errors import DomainError
from workflows.core.form_values import as_day
from workflows.organization.approvals.authors import OF_STAFF, enders_of
from workflows.organization.approvals.stored_forms import StoredForm, converts
from workflows.organization.authority import administers
from workflows.organization.directory.staff import terms_of
from workflows.organization.errors import PeriodRefused
from workflows.organization.geography import province_of
from workflows.organization.models import Holding, Person
from workflows.organization.positions.corrections import corrections_of
from workflows.organization.positions.dates import last_day
from workflows.organization.positions.departures import home_of
from workflows.organization.staffing.conflicts import ChangedMeanwhile
from workflows.organization.staffing.people import (
    CorrectPerson,
    EndLastDay,
    RecordDeparture,
    UndoDeparture,
    departure_fields,
    leaves_tonight,
    person_fields,
)
from workflows.organization.staffing.preview import StaffingCommand
from workflows.organization.staffing.rules import POLICY, StaffingRules, open_holdings
from workflows.organization.staffing.term_commands import TransferPerson, term_fields

AT_ONCE: Final = "at_once"
"""The act by which somebody whose last day is today leaves now, and not at midnight."""


@blueprint.get("/people/<person_id>")
@signed_in
def person(person_id: str) -> str:
    """Show a person with every position, and the forms for changing it."""
    with reading() as read:
        return _page(read, _known(read, person_id, only_reads=True))


@blueprint.post("/people/<person_id>")
@signed_in
def change_person(person_id: str) -> str | tuple[str, int] | Response:
    """Correct a person, let them move to another position, or leave; put right what was entered by mistake."""
    act = request.form.get("act", "")
    if act in ACTS:
        return _put_right(person_id, act)
    if act == AT_ONCE:
        return _leave_at_once(person_id)
    act = act if act in {"move", "correct"} else "leave"
    with reading() as read:
        found = _known(read, person_id)
        form = _form(read, found.id, act)
        bound = form.submit({**_options(read, found.id), **known_days(read)}, request.form.to_dict(flat=False))
        if act == "correct":
            check_address(read, bound, found.id)
        elif act == "move":
            _tell_if_ended(read, bound, found)
        if bound.errors:
            return _page(read, found, {act: bound}), 422
    try:
        submit_and_confirm(_command(person_id, request.form, bound.values))
    except DomainError as refused:
        with reading() as read:
            found = _known(read, person_id)
            _tell_refusal(read, bound, act, refused)
            return _page(read, found, {act: bound}), 422
    return redirect(url_for("staffing.person", person_id=person_id), code=303)


def _tell_refusal(read: Reading, bound: BoundForm, act: str, refused: DomainError) -> None:
    """Say beside the fields what only the domain could tell, or what somebody else has done meanwhile."""
    if isinstance(refused, ChangedMeanwhile):
        tell_changes(read, bound, refused)
        return
    _key, words = refusal(refused)
    field = {"correct": "name", "move": "position"}.get(act, "end")
    if isinstance(refused, PeriodRefused) and act == "move":
        field, words = "start", str(_("The current position starts after this day, or has ended before."))
    add_error(bound, field, words)


@converts("staffing.change_person")
def _stored_change(uow: UnitOfWork, sent: StoredForm) -> StaffingCommand[Any]:
    person_id, act = sent.arguments["person_id"], sent.first("act")
    if act in ACTS:
        return stored_correction(uow, sent)
    values = stored_values(_form(uow, person_id, act), {**_options(uow, person_id), **known_days(uow)}, sent.form)
    return _command(person_id, sent.fields, values)


def _form(read: Reading, person_id: str, act: str) -> TaskForm:
    if act == "move":
        return _moving(read, _places(read, person_id))
    return _correcting(read, person_id) if act == "correct" else _leaving(read)


def _command(person_id: str, form: Mapping[str, str], values: Mapping[str, object]) -> StaffingCommand[Any]:
    reason = str(values.get("reason") or "")
    if form.get("act") == "correct":
        return CorrectPerson(person_id, str(values["name"]), str(values.get("email") or ""), reason, was_shown(form))
    if form.get("act") == "move":
        holding, title = int(str(values["holding"])), str(values.get("title") or "")
        return TransferPerson(holding, str(values["position"]), as_day(values["start"]), reason, title)
    return RecordDeparture(person_id, as_day(values["end"]), reason, was_shown(form))


def _tell_if_ended(read: Reading, bound: BoundForm, found: Person) -> None:
    """Say who has ended the position meanwhile that somebody was to give up; what was typed stays."""
    asked = request.form.get("v:holding", "")
    held = open_holdings(read, found.id)
    holding = next((one for one in terms_of(read.session, found.id)[0] if str(one.id) == asked), None)
    if holding is None or holding.valid_to is None or any(str(one.id) == asked for one in held):
        return
    ((ender, _approver),) = enders_of(read.session, [holding])
    who = directory().names_of(read.session, [ender]).get(ender, _("Somebody else"))
    words = _(
        "%(who)s has ended this position in the meantime. Last day: %(date)s. What you typed is still here: if the "
        "end is a mistake, undo it on another page and save again.",
        who=who,
        date=long_date(last_day(max(holding.valid_to, holding.valid_from)) or holding.valid_to),
    )
    add_error(bound, "holding", words)


def _put_right(person_id: str, act: str) -> str | tuple[str, int] | Response:
    """Put right a holding, or that somebody has left."""
    bound: BoundForm | None = None
    with reading() as read:
        found = _known(read, person_id)
        command: StaffingCommand[Any] = UndoDeparture(person_id)
        if act != RETURN:
            holding = chosen_holding(read, found) or abort(403)
            bound = submit_correction(read, holding) if act == CORRECT else None
            if bound is not None and bound.errors:
                return _page(read, found, {act: bound}), 422
            command = correction_of(holding.id, request.form, bound.values if bound is not None else {})
    try:
        submit_and_confirm(command)
    except DomainError as refused:
        key, words = refusal(refused)
        if bound is None:
            flash(words, "due")
            return redirect(url_for("staffing.person", person_id=person_id), code=303)
        with reading() as read:
            found = _known(read, person_id)
            if isinstance(refused, ChangedMeanwhile):
                tell_changes(read, bound, refused)
            else:
                add_error(bound, "end" if key == "end" else "start", words)
            return _page(read, found, {act: bound}), 422
    return redirect(url_for("staffing.person", person_id=person_id), code=303)


def _leave_at_once(person_id: str) -> Response:
    """End the last day of somebody now: from this moment on the account opens nothing."""
    with reading() as read:
        name = _known(read, person_id).name
    try:
        has_left = submit_change(EndLastDay(person_id))
    except DomainError as refused:
        flash(refusal(refused)[1], "due")
    else:
        if has_left:
            flash(_("%(who)s has left. The account can no longer be used.", who=name), "done")
    return redirect(url_for("staffing.person", person_id=person_id), code=303)


def _known(read: Reading, person_id: str, *, only_reads: bool = False) -> Person:
    """Return a person who has or had a position where the signed-in person heads; auditors read of everybody."""
    audits = only_reads and POLICY.audits(read.session, current_user.actor, read.now)
    if not audits and not own_rules(read).manages(person_id):
        abort(403)
    return read.session.get(Person, person_id) or abort(404)


def _hints(rules: StaffingRules, found: Person, chosen: Holding | None, staffed: Collection[str]) -> dict[str, str]:
    """Return the actions that each form of the page can count as, so that it can say who has to approve."""
    moves_outside = administers(current_user.actor.groups) or any(province_of(home_of(one)) for one in staffed)
    actions = {
        "correct": ["account_access", *rules.rename_actions([found.id])],
        "move": ["appoint"] if moves_outside else [],
        RETURN: rules.undo_departure_actions(found),
        "leave": rules.departure_actions(found.id),
    }
    if chosen is not None:
        actions[CORRECT] = rules.actions(begins=[chosen.position], ends=[chosen.position])
        actions[GO_ON], actions[CALL_OFF] = rules.undo_end_actions(chosen), rules.undo_appointment_actions(chosen)
    return {form: " ".join(names) for form, names in actions.items()}


def _options(read: Reading, person_id: str) -> dict[str, list[Mapping[str, str]]]:
    """Return which positions somebody can give up."""
    held = open_holdings(read, person_id)
    may = POLICY.staffing(read.session, current_user.actor, read.now)
    titles = directory().group_titles(read.session, {one.position for one in held})
    return {"holdings": choices([(str(one.id), titles[one.position]) for one in held if may(one.position)])}


def _places(read: Reading, person_id: str) -> Positions:
    """Return to which positions somebody can go: those of the same province, cluster or body."""
    held = {one.position for one in open_holdings(read, person_id) or terms_of(read.session, person_id, limit=1)[0]}
    return Positions(read, homes=tuple(sorted({home_of(one) for one in held})), without=tuple(sorted(held)))


def _page(read: Reading, found: Person, bound: Mapping[str, BoundForm] | None = None) -> str:
    session, bound, options = read.session, bound or {}, _options(read, found.id)
    places = _places(read, found.id)
    only = options["holdings"][0]["value"] if len(options["holdings"]) == 1 else None
    holdings, orders = terms_of(session, found.id)
    terms = as_terms(read, [*holdings, *orders])
    rules = own_rules(read)
    may_leave = rules.may_record_departure(found)
    may = set(filter(rules.may_staff, {term.position for term in terms}))
    corrections = corrections_of(session, found, limit=20)
    chosen = chosen_holding(read, found)
    today = bangkok_date(read.now).isoformat()
    jobs = {one.title for one in open_holdings(read, found.id)}
    job = jobs.pop() if len(jobs) == 1 else ""  # it mostly goes along
    return render_template(
        "staffing/person.html",
        person=found,
        last_day=last_day(found.left_at),
        terms=terms,
        titles=directory().group_titles(session, {term.position for term in terms}),
        may=may,
        staffers=who_staffs(read, {term.position for term in terms if not term.over} - may),
        audits=POLICY.audits(session, current_user.actor, read.now),
        can_move="move" in bound or (bool(options["holdings"]) and bool(places.find("").options)),
        can_leave="leave" in bound or may_leave,
        leaves_tonight=may_leave and leaves_tonight(found, read.now),
        correcting=bound.get("correct") or _correcting(read).open(person_fields(found)),
        moving=bound.get("move")
        or _moving(read, places).open({**options, "start": today, "holding": only, "title": job}),
        leaving=bound.get("leave") or _leaving(read).open({}),
        failed=next(iter(bound), ""),
        shown={
            "correct": carried("correct", person_fields(found)),
            "leave": carried("leave", departure_fields(found)),
            CORRECT: carried(CORRECT, term_fields(chosen)) if chosen is not None else "",
        },
        hints=_hints(rules, found, chosen, may),
        can_return=rules.may_undo_departure(found),
        chosen=chosen.id if chosen is not None else None,
        mending=bound.get(CORRECT) or (open_correction(read, chosen) if chosen is not None else None),
        corrections=as_corrected(corrections),
        names=who_did(session, OF_STAFF, ((row.recorded_by, row.recorded_at, row.request_id) for row in corrections)),
    )


def _correcting(read: Reading, person_id: str = "") -> TaskForm:
    return page_form(read, _correction(select_locale(), shared=bool(person_id) and asks_sharing(read, person_id)))


def _moving(read: Reading, places: Positions) -> TaskForm:
    return page_form(read, _move(select_locale()), positions=places)


def _leaving(read: Reading) -> TaskForm:
    return page_form(read, _leave(select_locale()))


@cache
def _correction(_locale: str, *, shared: bool) -> FormSchema:
    name = text_field("name", _("Title, name and surname"), longest=200)
    reason = {**reason_field(_("Reason")), "validate": {"required": False, "maxLength": 2000}}
    sharing = [sharing_field()] if shared else []
    return schema("person", name, email_field(_("Email address")), *sharing, reason)


@cache
def _move(_locale: str) -> FormSchema:
    fields = schema(
        "move",
        choice_field("holding", _("Which position ends"), valuesKey="holdings"),
        position_field(
            "position", _("The new position"),
            hint=_("In the same province. To another one: add the person at the office there."),
        ),
        title_field(),
        first_day_field(_("From"), leaves=True),
        reason_field(_("Reason")),
    )  # fmt: skip
    return set_apart(fields)


@cache
def _leave(_locale: str) -> FormSchema:
    return set_apart(
        set_apart(schema("leave", last_day_field(_("Last day"), required=True), reason_field(_("Reason"))))
    )
