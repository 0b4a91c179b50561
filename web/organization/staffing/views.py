"""The pages that show who holds an office's positions, and on which administrators and heads change that.

The page of a position also lists what others have done in it under acting orders or as substitutes. Its forms post to
one URL. Their `act` field names the form, and `which` names the term to end: `holding:<id>` for an appointment, or
`order:<id>` for an acting order.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import Blueprint, abort, redirect, render_template, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import func, or_, select
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, composition, directory, reading
from saanphaen.web.core.display.acting_orders import substitution_notes
from saanphaen.web.core.forms.people_picker import manages_all_units
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.inputs import Code, Flag, Query
from saanphaen.web.core.pagination import PAGE_SIZE, Page, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.escalation import current_role_names
from saanphaen.web.organization.staffing.barred_signers import warnings_about_eligible_substitutes
from saanphaen.web.organization.staffing.forms import ActingOrderForm, AppointmentForm, EndTermForm, StaffingForm
from saanphaen.web.organization.staffing.inputs import StaffingAction
from saanphaen.web.organization.staffing.permissions import (
    check_position,
    may_staff,
    rules_for_current_user,
    staffs_province,
)
from saanphaen.web.organization.staffing.terms import Term, as_terms
from saanphaen.workflows.core.places.geography import NATION, province_of
from saanphaen.workflows.organization.directory.staff import count_terms, current_terms_in, terms_in_position
from saanphaen.workflows.organization.models import ActingOrder, Position, PositionAppointment, Unit
from saanphaen.workflows.organization.positions.substitutes import holders_at
from saanphaen.workflows.organization.roles import IN_PROVINCES, role_of, split_group
from saanphaen.workflows.organization.staffing.rules import POLICY
from saanphaen.workflows.organization.structure.installation_scope import offered_positions
from saanphaen.workflows.organization.units import unit_names
from saanphaen.workflows.plans.queries.acting_steps import (
    StepDoneOnBehalf,
    count_substitute_steps,
    list_substitute_steps,
)

MAX_PERSON_ID_LENGTH: Final = 64

MAX_HOLDERS_SHOWN: Final = 5
"""The maximum number of current holders that the list names for each position."""
ID_DIGIT_LIMIT: Final = 19
blueprint = Blueprint("staffing", __name__)
set_access_heading(blueprint, "administration")


class PositionQuery(Query):
    """The office whose positions are listed, or the form that a link opens on a position's page."""

    unit = Code()
    appoint = Code(limit=MAX_PERSON_ID_LENGTH)  # the suggested person
    order = Flag()


@dataclass(frozen=True, slots=True)
class SubstituteStep:
    """A step that a substitute completed, with its plan and the acting order."""

    step: StepDoneOnBehalf
    subject: TaskSubject | None  # None if the user cannot see the subject.
    substitute_name: str
    order: str
    absent_person_name: str  # Set if a colleague covered an absence, which needs no order.


def done_by_others(read: Reading, position: str) -> tuple[Sequence[SubstituteStep], Page]:
    """Return the requested page of the steps that substitutes completed in a position."""
    pagination = offset_page("done", count_substitute_steps(read.session, position))
    if not pagination.total:
        return (), pagination
    steps = list_substitute_steps(read.session, position, limit=PAGE_SIZE, skip=pagination.offset)
    subjects = composition().panels.subjects(read, sorted({step.business_key for step in steps}))
    names = directory().names_then(read.session, {step.actor for step in steps})
    orders = {
        capacity: directory().capacity_title(read.session, capacity) for capacity in {step.capacity for step in steps}
    }
    absences = substitution_notes(read, [step.task_id for step in steps])
    lines = [
        SubstituteStep(
            step=step,
            subject=subjects.get(step.business_key),
            substitute_name=names.shown(step.actor, step.at),
            order=orders[step.capacity],
            absent_person_name=absences.get(step.task_id, ""),
        )
        for step in steps
    ]
    return lines, pagination


def position_page(read: Reading, position: str, rejected_forms: Mapping[str, StaffingForm] | None = None) -> str:
    """Render the page of a position. `rejected_forms` holds a form with errors, keyed by its action."""
    rejected_forms = rejected_forms or {}
    pagination = offset_page("page", count_terms(read.session, position))
    terms = as_terms(read, terms_in_position(read.session, position, read.now, limit=PAGE_SIZE, skip=pagination.offset))
    may_appoint = may_staff(read, position)
    substitute_steps, steps_pagination = done_by_others(read, position)
    holders = holders_at(read.session, position, read.now)
    term_key = StaffingAction().term_key
    rules = rules_for_current_user(read)
    return render_template(
        "staffing/position.html",
        position=position,
        title=directory().group_title(read.session, position),
        terms=terms,
        pagination=pagination,
        has_single_holder=role_of(split_group(position)[0]).has_single_holder,
        substitute_steps=substitute_steps,
        steps_pagination=steps_pagination,
        may_appoint=may_appoint,
        may_need_approval={
            "appoint": bool(rules.actions(begins=[position])),
            "order": bool(rules.actions(orders=[position])),
            "end": bool(rules.actions(ends=[position])),
        },
        barred_signer_warnings=warnings_about_eligible_substitutes(read, [position], unavailable_people=holders),
        may_order=may_staff(read, position, delegating=True),
        reads_people=may_appoint or POLICY.works_as_auditor(read.session, current_user.actor, read.now),
        may_add=read.session.get_one(Unit, split_group(position)[1]).closed_at is None,
        appointment_form=rejected_forms.get("appoint") or AppointmentForm(read, position, _preselected_person(read)),
        order_form=rejected_forms.get("order") or ActingOrderForm(read, position),
        end_form=rejected_forms.get("end"),
        failed_action=next(iter(rejected_forms), ""),
        term_key=term_key,
        new_end_form=EndTermForm,
        query=PositionQuery(),
        has_already_ended="end" in rejected_forms
        and all(term.is_over for term in terms if term_key == f"{term.term_kind}:{term.id}"),
    )


def _preselected_person(read: Reading) -> str | None:
    """Return the registered person whom the URL proposes for appointment, if any."""
    person = PositionQuery().appoint
    return person if person in directory().names_of(read.session, [person]) else None


@blueprint.get("/positions")
@signed_in
@describe_route(_l("The positions of your office"), expect.ANY_USER, heading="account")
def index() -> str:
    """Show the positions of an office with their holders. Administrators can choose any office."""
    with reading() as read:
        home = current_user.capacity.unit if current_user.capacity else ""
        reads_all = POLICY.works_as_auditor(read.session, current_user.actor, read.now) or manages_all_units(read)
        unit = PositionQuery().unit if reads_all else ""
        unit = unit or home or NATION
        sub_offices = select(Unit.code).where(
            Unit.parent == unit, Unit.closed_at.is_(None), Unit.kind.in_(IN_PROVINCES)
        )
        in_scope = or_(Position.unit == unit, Position.unit.in_(sub_offices)) & offered_positions(
            read.session, read.now
        )
        pagination = offset_page(
            "page", read.session.scalar(select(func.count()).select_from(Position).where(in_scope)) or 0
        )
        # The unit's positions sort first.
        query = select(Position.code).where(in_scope).order_by(Position.unit, Position.code)
        codes = read.session.scalars(query.offset(pagination.offset).limit(PAGE_SIZE)).all()
        current_terms, counts = current_terms_in(read.session, codes, read.now, limit_per_position=MAX_HOLDERS_SHOWN)
        terms: dict[str, list[Term]] = {}
        for term in as_terms(read, current_terms):
            terms.setdefault(term.position, []).append(term)
        roles = list(current_role_names().roles)
        return render_template(
            "staffing/index.html",
            unit=unit,
            unit_name=_unit_name(read, unit),
            titles=directory().group_titles(read.session, codes),
            positions=sorted(codes, key=lambda code: (code.partition("@")[2], roles.index(code.partition("@")[0]))),
            terms=terms,
            counts=counts,
            pagination=pagination,
            readable_positions=set(filter(POLICY.reading(read.session, current_user.actor, read.now), codes)),
            import_province=home if (home := province_of(unit)) and staffs_province(read, home) else "",
            runs=POLICY.heads_unit(read.session, unit, current_user.actor, read.now),
            area_choices=served_area_choices(clusters_too=True) if reads_all else (),
        )


@blueprint.get("/positions/<position>")
@signed_in
@describe_route(_l("Who holds a position and acts in it"), expect.OFFICE_READERS)
def show(position: str) -> str:
    """Show the current, future and past holders and substitutes of a position, with the forms to change them."""
    with reading() as read:
        check_position(read, position, only_reads=True)
        return position_page(read, position)


@blueprint.post("/positions/<position>")
@signed_in
@describe_route(_l("Appoint somebody, or let somebody act by order"), expect.OFFICE_HEADS)
def change(position: str) -> str | tuple[str, int] | Response:
    """Add an appointment or an acting order, or end one."""
    sent = StaffingAction()
    action = sent.act if sent.act in {"appoint", "order"} else "end"
    with reading() as read:
        check_position(read, position)
        if action in {"appoint", "order"} and not may_staff(read, position, delegating=action == "order"):
            abort(403)
        form = sent_position_form(read, position, sent) or abort(404)
    if not form.save():
        with reading() as read:
            return position_page(read, position, {action: form}), form.status
    if sent.origin == "away":
        return redirect(url_for("staffing.away"), code=303)
    return redirect(url_for("staffing.show", position=position), code=303)


def sent_position_form(read: Reading, position: str, sent: StaffingAction) -> StaffingForm | None:
    """Return the form that was sent, or None if it names a term that this position does not have."""
    if sent.act == "appoint":
        return AppointmentForm(read, position)
    if sent.act == "order":
        return ActingOrderForm(read, position)
    term_kind, _colon, number = sent.term_key.partition(":")
    key = int(number) if number.isascii() and number.isdecimal() and len(number) < ID_DIGIT_LIMIT else 0
    term = read.session.get(PositionAppointment, key) if term_kind == "holding" else read.session.get(ActingOrder, key)
    return EndTermForm(term_kind, term.id) if term is not None and term.position == position else None


def _unit_name(read: Reading, unit: str) -> str:
    names = unit_names(read.session, {unit})
    if unit not in names:
        return unit
    return names[unit].name_en if str(select_locale()) == "en" else names[unit].name_th
