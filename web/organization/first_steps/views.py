"""The page that leads from an empty installation to its first task, through people, accounts and a cycle.

It also asks for the holidays and an auditor.

A one-unit installation serves a single province or cluster of provinces. There, the administrator enters one name, and
the page creates a planner, the second account and an invitation slip, which is a printed link for setting a password.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import ClassVar

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import func, select
from sqlalchemy.orm import Session
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading
from saanphaen.web.core.forms.change_commands import register_change_command, submit_change
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.outbound.host_resolution import is_local_only_url
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.installation_scope import own_unit, served_area_choices
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import (
    Form,
    Text,
)
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
from saanphaen.web.organization.accounts.address_changes import account_settings
from saanphaen.web.organization.accounts.commands import own_account
from saanphaen.web.organization.accounts.invites.invitations import IssuedLink, invite
from saanphaen.web.organization.accounts.invites.invitees import count_invitees, find_invitees
from saanphaen.web.organization.accounts.invites.link_emails import has_mail
from saanphaen.web.organization.accounts.invites.views import slips_page
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.reauthentication import requires_reauthentication
from saanphaen.web.organization.accounts.security_log import log_security_event
from saanphaen.web.organization.staffing.forms import staffing_field_error
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.gaps import holidays_known_until, new_shipped_holidays, runs_out_soon
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.places.geography import NATION, provinces
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, text
from saanphaen.workflows.organization.authority import AUDITOR
from saanphaen.workflows.organization.models import Person, Unit
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.positions.start_times import earliest_start_today
from saanphaen.workflows.organization.roles import chair_position, group
from saanphaen.workflows.organization.staffing.preview import StaffingCommand
from saanphaen.workflows.organization.structure.installation_scope import planner_of, served_holiday_areas
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.queries import any_cycle
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_PLAN
from saanphaen.workflows.plans.states import DocumentState

blueprint = Blueprint("first_steps", __name__)
set_access_heading(blueprint, "administration")
_MAX_NAME_LENGTH = 200
_AUDITORS = group(AUDITOR, NATION)
_IN_FORCE = (DocumentState.APPROVED, DocumentState.ANNOUNCED)


class FirstStepsQuery(Query):
    """The province whose staff list is to be imported."""

    province = Code()


class ColleagueForm(Form):
    """Names the first colleague."""

    # the prefix of the inputs' names in the HTML form
    name_prefix = "v:"

    name = Text(_l("Title, name and surname"), limit=_MAX_NAME_LENGTH)
    typed_name = Code(name="v:name", limit=_MAX_NAME_LENGTH)

    @override
    def show_refusal(self, error: DomainError) -> None:
        self.add_error("name", staffing_field_error(error)[1])


def colleague_form(read: Reading) -> ColleagueForm | None:
    """Return the form while the administrator of a one-unit installation is its only person."""
    if not own_unit() or read.session.scalar(select(func.count()).select_from(Person)) != 1:
        return None
    return ColleagueForm()


@dataclass(frozen=True, slots=True)
class AddFirstColleague(StaffingCommand[list[IssuedLink]]):
    """Appoint and invite a unit's planner. Auditors see the same records as for any appointment and invitation."""

    kind: ClassVar[str] = "add_first_colleague"
    # the actions of the two-person rule that this command performs
    covers: ClassVar[tuple[str, ...]] = ("appoint",)

    unit: str
    name: str

    @override
    def notes(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        slip = ApprovalDifference((CodedValue("account_label", "slip"),), (), (text(self.name),))
        return [slip]

    @override
    def apply(self, uow: UnitOfWork, /) -> list[IssuedLink]:
        session = uow.session
        now = uow.now
        position = planner_of(self.unit)
        person = register_person(session, self.name).id
        appoint(
            session,
            person,
            position,
            start=earliest_start_today(session, position, person, now),
            actor=uow.actor,
            now=now,
        )
        invitees = find_invitees(session, now=now, persons=[person])
        admitted = invite(session, invitees, now=now, settings=account_settings(session), made_by=own_account(uow))
        log_account_action(uow, [person], AccountActionKind.INVITED_BY_SLIP, by=uow.actor.id)
        return admitted


def add_colleague(name: str) -> str:
    """Submit the command, and return the page with the invitation slip."""
    command = AddFirstColleague(own_unit(), name)
    return _slip_page(command, submit_change(command))


def _slip_page(_command: AddFirstColleague, admitted: list[IssuedLink]) -> str:
    for admission in admitted:
        log_security_event("invited", account=admission.account_id, by=current_user.account_id, way="paper")
    return slips_page(admitted, template="first_steps/slip.html")


def _title(read: Reading, command: AddFirstColleague) -> str:
    position = directory().group_title(read.session, planner_of(command.unit))
    return str(_("Appoint %(name)s: %(position)s", name=command.name, position=position))


# Register how the command is shown. It requires the user to have confirmed their identity recently.
register_change_command(AddFirstColleague, title=_title, done=_slip_page, needs_proof=True)


@dataclass(frozen=True, slots=True)
class SetupProgress:
    """The counts that show how far the set-up of an installation has progressed."""

    people: int
    accounts: int
    uninvited: int
    offices: int  # the number of offices that must supply data for plans
    offices_area: str  # the province of those offices if there is only one, or else the nation
    has_cycle: bool
    holidays_until: dt.date
    has_holidays: bool
    has_auditor: bool

    @property
    def next_step(self) -> str:
        """The next step towards the first task, or an empty string when all are done."""
        if self.people <= 1:  # the administrator, who came with the installation
            return "people"
        if self.accounts <= 1:
            return "accounts"
        return "" if self.has_cycle else "cycle"


@blueprint.get("/first-steps")
@requires_role("system_admin")
@describe_route(_l("Initial set-up"), expect.ADMINS)
def index() -> str | Response:
    """Show the set-up steps and their progress. If a province was chosen, redirect to its staff list."""
    province = FirstStepsQuery().province
    if province in provinces():
        return redirect(url_for("staffing.list_form", province=province), code=303)
    return _unit_page() if own_unit() else _national_page()


@blueprint.post("/first-steps")
@requires_role("system_admin")
@requires_reauthentication
@describe_route(_l("Invite the first colleague"), expect.ADMINS)
def colleague() -> str | tuple[str, int] | Response:
    """Give the first colleague an account, and show the invitation slip."""
    with reading() as read:
        form = colleague_form(read)
        if form is None:
            typed_name = ColleagueForm().typed_name
            flash(_("The first colleague was already added, so “%(name)s” was not added now.", name=typed_name), "due")
            return redirect(url_for("first_steps.index"), code=303)
    saved = form.attempt(lambda: add_colleague(form.name))
    return saved.result if saved else (_unit_page(form), form.status)


def _unit_page(rejected_form: ColleagueForm | None = None) -> str:
    site = composition().settings.site_url or request.url_root
    with reading() as read:
        unit = own_unit()
        form = colleague_form(read)
        in_force = select(Document.id).where(Document.unit == unit, Document.state.in_(_IN_FORCE), DEVELOPMENT_PLAN)
        return render_template(
            "first_steps/unit.html",
            unit=unit,
            name=area_name(unit),
            form=rejected_form or form,
            local_only_url=site if is_local_only_url(site) else "",
            progress=_setup_progress(read.session, read.now),
            auditors=_AUDITORS,
            is_signer_invited=_is_signer_invited(read, unit),
            has_plan=read.session.scalar(select(in_force.exists())),
        )


def _national_page() -> str:
    with reading() as read:
        progress = _setup_progress(read.session, read.now)
    return render_template(
        "first_steps/index.html",
        progress=progress,
        auditors=_AUDITORS,
        provinces=[(code, name) for code, name in served_area_choices() if code in provinces()],
        allows_passwords=not composition().settings.emergency_account,
        sends_mail=has_mail(composition().settings),
    )


def _is_signer_invited(read: Reading, unit: str) -> bool:
    """Return whether the governor or cluster head has an account. Other staff may never need one."""
    signers = holders_of(read.session, chair_position(unit), read.now)
    accounts = select(Account.id).where(Account.person_id.in_([signer.person for signer in signers]))
    return bool(read.session.scalar(select(accounts.exists())))


def _setup_progress(session: Session, now: dt.datetime) -> SetupProgress:
    holiday_areas = served_holiday_areas(session)
    holidays_until = holidays_known_until(session, day_of(now), holiday_areas)
    parents = select(Unit.parent).where(Unit.owes_data, Unit.closed_at.is_(None)).distinct().limit(2)
    province_codes = [code for code in session.scalars(parents) if code in provinces()]
    return SetupProgress(
        people=session.scalar(select(func.count()).select_from(Person)) or 0,
        accounts=session.scalar(select(func.count()).select_from(Account)) or 0,
        uninvited=count_invitees(session, now=now),
        offices=session.scalar(select(func.count()).select_from(Unit).where(Unit.owes_data, Unit.closed_at.is_(None)))
        or 0,
        offices_area=province_codes[0] if len(province_codes) == 1 else NATION,
        has_cycle=any_cycle(session),
        holidays_until=holidays_until,
        has_holidays=not (runs_out_soon(holidays_until, day_of(now)) or new_shipped_holidays(session, holiday_areas)),
        has_auditor=bool(holders_of(session, _AUDITORS, now)),
    )
