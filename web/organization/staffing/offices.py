"""An office: who works there, the offices in it, and what is corrected, closed or opened again."""

from __future__ import annotations

from functools import cache, partial

from flask import abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading, transact
from web.core.forms.change_commands import WaitsForAnother, submit_in, will_wait
from web.core.forms.confirm_effects import Question, transact_shown
from web.core.forms.page_forms import add_error, choice_field, choices, page_form, reason_field, schema, text_field
from web.core.forms.people_picker import heads_country
from web.core.http.preferences import select_locale
from web.core.permissions.installation_scope import served_choices
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm, TaskForm
from web.core.task_forms.schema import FormSchema, set_apart
from web.core.text import labels
from web.core.text.template_texts import language
from web.organization.staffing.confirmations import office_closed, submit_and_confirm
from web.organization.staffing.edit_conflicts import carried, tell_changes, was_shown
from web.organization.staffing.forms import stored_values
from web.organization.staffing.offices_page import view_of
from web.organization.staffing.views import blueprint
from workflows.core.errors import DomainError
from workflows.organization.approvals.stored_forms import StoredForm, converts
from workflows.organization.errors import OfficeExists
from workflows.organization.models import Unit
from workflows.organization.positions.corrections import last_corrected_by
from workflows.organization.positions.titles import unit_name
from workflows.organization.roles import IN_PROVINCES, UnitKind
from workflows.organization.staffing.conflicts import ChangedMeanwhile, edited_fields, ensure_as_shown
from workflows.organization.staffing.rules import POLICY
from workflows.organization.staffing.term_commands import CloseOffice
from workflows.organization.structure.offices import add_districts, add_office, correct_office, reopen_office
from workflows.plans.process.action_preview import of_closed_office

NOT_INVITED = "none"


@blueprint.get("/offices")
@signed_in
def offices() -> Response:
    """Lead heads to their office, or to one that they have chosen, and everybody else to who is in which position."""
    unit = request.args.get("unit") or (current_user.capacity.unit if current_user.capacity else "")
    with reading() as read:
        is_head = POLICY.heads(read.session, unit, current_user.actor, read.now)
    if "vacant" in request.args:
        return redirect(url_for("staffing.vacant", unit=unit, on=request.args.get("on")), code=303)
    return redirect(url_for("staffing.office", unit=unit) if is_head else url_for("staffing.index"), code=303)


@blueprint.get("/offices/<unit>")
@signed_in
def office(unit: str) -> str:
    """Show an office with its people and the offices in it."""
    with reading() as read:
        return _page(read, headed(read, unit))


@blueprint.post("/offices/<unit>")
@signed_in
def change_office(unit: str) -> str | tuple[str, int] | Response:
    """Correct an office, close it or open it again, or add the districts of a province."""
    act = act if (act := request.form.get("act", "")) in {"correct", "districts"} else "close"
    with reading() as read:
        found = headed(read, unit)
        form = {"correct": _correcting, "districts": _nothing}.get(act, _closing)(read)
        bound = form.submit({}, request.form.to_dict(flat=False))
        if bound.errors:
            return _page(read, found, {act: bound}), 422
        closes = act == "close" and found.closed_at is None and not was_shown(request.form).get("closed_at")
    try:
        if closes:
            _close_office(CloseOffice(unit, str(bound.values["reason"])))
        else:
            flash(transact(lambda uow: _carry_out(uow, unit, act, bound)), "done")
    except DomainError as refused:
        if act == "districts":
            raise
        with reading() as read:
            found = headed(read, unit)
            if isinstance(refused, ChangedMeanwhile):
                _tell_changes(read, bound, found, act, refused)
            else:
                add_error(bound, "name_th" if act == "correct" else "reason", refusal(refused))
            return _page(read, found, {act: bound}), 422
    return redirect(url_for("staffing.office", unit=unit), code=303)


@blueprint.get("/offices/<unit>/new")
@signed_in
def new_office(unit: str) -> str:
    """Ask for a new office of a province."""
    with reading() as read:
        return _new_page(headed(read, unit), _adding(read).open({}))


@blueprint.post("/offices/<unit>/new")
@signed_in
def create_office(unit: str) -> str | tuple[str, int] | Response:
    """Add an office to a province; its code is the product's matter."""
    with reading() as read:
        home = headed(read, unit)
        bound = _adding(read).submit({}, request.form.to_dict(flat=False))
        if bound.errors:
            return _new_page(home, bound), 422

    def act(uow: UnitOfWork) -> str:
        if not POLICY.heads(uow.session, unit, current_user.actor, uow.now):
            abort(403)
        kind, names = UnitKind(str(bound.values["kind"])), (str(bound.values["name_th"]), bound.values.get("name_en"))
        return add_office(uow.session, unit, kind=kind, name_th=names[0], name_en=str(names[1] or "")).code

    try:
        code = transact(act)
    except DomainError as refused:
        add_error(bound, "name_th", refusal(refused))
        with reading() as read:
            return _new_page(headed(read, unit), bound), 422
    flash(_("The office is in the register. Now add its staff."), "done")
    return redirect(url_for("staffing.office", unit=code), code=303)


def _close_office(command: CloseOffice) -> None:
    """Submit the command. If it applies at once, first show whose positions end and which tasks lose their assignee."""
    if will_wait(command):
        submit_and_confirm(command)
        return
    back = url_for("staffing.office", unit=command.unit)
    question = Question(str(_("Close this office?")), str(_("Close the office now")), back)
    effects = partial(of_closed_office, command.unit)
    outcome = transact_shown(lambda uow: submit_in(uow, command), further=effects, question=question)
    if outcome.request is not None and outcome.waits:
        raise WaitsForAnother(outcome.request, back)
    office_closed(command, None)


@converts("staffing.change_office")
def _stored_closing(uow: UnitOfWork, sent: StoredForm) -> CloseOffice:
    return CloseOffice(sent.arguments["unit"], str(stored_values(_closing(uow), {}, sent.form)["reason"]))


def headed(read: Reading, unit: str) -> Unit:
    """Return a unit that the signed-in person heads; others are refused, and learn of none."""
    if not POLICY.heads(read.session, unit, current_user.actor, read.now):
        abort(403)
    return get_or_unknown(read, unit)


def get_or_unknown(read: Reading, unit: str) -> Unit:
    """Return a unit; where there is none the page is unknown."""
    return read.session.get(Unit, unit) or abort(404)


def refusal(refused: DomainError) -> str:
    """Return in which words a refusal about an office is told."""
    if isinstance(refused, OfficeExists):
        return str(_("The province has an office of this name already."))
    return str(_("This cannot be done: the office was changed in the meantime. Open its page again."))


def _carry_out(uow: UnitOfWork, unit: str, act: str, bound: BoundForm) -> str:
    if not POLICY.heads(uow.session, unit, uow.actor, uow.now):
        abort(403)
    if act == "districts":
        added = len(add_districts(uow.session, unit))
        return str(ngettext("%(num)d district office was added.", "%(num)d district offices were added.", added))
    who, reason = current_user.actor, str(bound.values.get("reason") or "")
    found = uow.session.get_one(Unit, unit, with_for_update=True, populate_existing=True)
    shown, changed_by = was_shown(request.form), partial(last_corrected_by, uow.session, found)
    if act == "correct":
        values = _present(found)
        values |= {key: bound.values.get(key) for key in edited_fields(bound.values, values, shown, changed_by)}
        sector = str(values["sector"])
        correct_office(
            uow.session, unit, name_th=str(values["name_th"]), name_en=str(values.get("name_en") or ""),
            sector="" if sector == NOT_INVITED else sector, owes_data=bool(values.get("owes_data")), reason=reason,
            actor=who, now=uow.now,
        )  # fmt: skip
        return str(_("Corrected. Every page shows it from now on."))
    ensure_as_shown(_present_state(found), shown, changed_by)  # otherwise a second click on "close" would reopen it
    reopen_office(uow.session, unit, reason=reason, actor=who, now=uow.now)
    return str(_("The office is open again. Appoint its staff."))


def _page(read: Reading, unit: Unit, bound: dict[str, BoundForm] | None = None) -> str:
    bound, view = bound or {}, view_of(read, unit)
    return render_template(
        "staffing/office.html",
        view=view,
        now=read.now,
        named=lambda one: unit_name(one, language=language()),
        kinds=[(kind, labels.label(labels.UNIT_KINDS, kind)) for kind in IN_PROVINCES],
        correcting=bound.get("correct") or _correcting(read).open(_present(unit)),
        closing=bound.get("close") or _closing(read).open({}),
        failed=next(iter(bound), ""),
        shown={"correct": carried("correct", _present(unit)), "close": carried("close", _present_state(unit))},
        choosing=served_choices(clusters_too=True) if heads_country(read) else (),
    )


def _new_page(home: Unit, bound: BoundForm) -> str:
    return render_template("staffing/new_office.html", home=home, name=unit_name(home, language=language()), form=bound)


def _tell_changes(read: Reading, bound: BoundForm, found: Unit, act: str, refused: ChangedMeanwhile) -> None:
    if act == "correct":
        tell_changes(read, bound, refused)
        return
    person = refused.authors["closed_at"] or ""
    who = directory().names_of(read.session, [person]).get(person, _("Somebody else"))
    closed = _("%(who)s has closed the office in the meantime.", who=who)
    add_error(bound, "reason", str(closed if found.closed_at else _("%(who)s has opened the office again.", who=who)))


def _present_state(unit: Unit) -> dict[str, object]:
    return {"closed_at": unit.closed_at}


def _present(unit: Unit) -> dict[str, object]:
    english = unit.name_en if unit.name_en != unit.name_th else ""
    return {
        "name_th": unit.name_th, "name_en": english, "owes_data": unit.owes_data, "sector": unit.sector or NOT_INVITED,
    }  # fmt: skip


def _nothing(read: Reading) -> TaskForm:
    return page_form(read, schema("nothing"))


def _adding(read: Reading) -> TaskForm:
    return page_form(read, _new(select_locale()))


def _correcting(read: Reading) -> TaskForm:
    return page_form(read, _correction(select_locale()))


def _closing(read: Reading) -> TaskForm:
    return page_form(read, _close(select_locale()))


@cache
def _new(_locale: str) -> FormSchema:
    kinds = [(kind.value, str(labels.label(labels.UNIT_KINDS, kind))) for kind in IN_PROVINCES]
    return schema(
        "new-office",
        {**choice_field("kind", _("Office type"), values=choices(kinds)), "type": "radio"},
        *_names(),
    )


@cache
def _correction(_locale: str) -> FormSchema:
    sectors = [(NOT_INVITED, str(_("not invited"))), *((code, str(words)) for code, words in labels.SECTORS.items())]
    return schema(
        "office",
        *_names(),
        {"type": "checkbox", "key": "owes_data", "label": _("Ask this office for data for the provincial plan")},
        choice_field("sector", _("Invite to consultations as"), values=choices(sectors)),
        {**reason_field(_("Reason")), "validate": {"required": False, "maxLength": 2000}},
    )


@cache
def _close(_locale: str) -> FormSchema:
    return set_apart(schema("close-office", reason_field(_("Reason"))))


def _names() -> list[dict[str, object]]:
    return [
        text_field("name_th", _("Name"), hint=_("In full, for example: สำนักงานสาธารณสุขจังหวัดลำปาง"), longest=200),
        text_field("name_en", _("Name in English"), required=False, longest=200),
    ]
