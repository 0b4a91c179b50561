"""The page that leads from an empty installation to its first task: people, accounts, a cycle."""

from __future__ import annotations

from dataclasses import dataclass

from flask import Blueprint, redirect, render_template, request, url_for
from sqlalchemy import func, select
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response

from web.accounts.invitees import count_invitees
from web.accounts.link_mail import has_mail
from web.accounts.models import Account
from web.accounts.reauthentication import confirmed
from web.core.composition import composition, reading
from web.core.forms.page_forms import add_error
from web.core.outbound.host_resolution import opens_here_only
from web.core.route_guards import requires_role
from web.core.scope import own_unit, served_choices
from web.first_steps.colleague import add_colleague, colleague_form
from web.staffing.forms import refusal
from web.task_forms import BoundForm
from web.text.areas import area_name
from workflows.errors import DomainError
from workflows.organization.geography import NATION, lead_of, provinces
from workflows.organization.models import Person, Unit
from workflows.plans.families import DEVELOPMENT_PLAN
from workflows.plans.models import Document
from workflows.plans.queries import any_cycle
from workflows.plans.states import DocumentState

blueprint = Blueprint("first_steps", __name__)
_IN_FORCE = (DocumentState.APPROVED, DocumentState.ANNOUNCED)


@dataclass(frozen=True, slots=True)
class Standing:
    """How far an installation is."""

    people: int
    accounts: int
    uninvited: int
    offices: int  # that plans ask for data
    offices_at: str  # the province that has offices, where it is the only one; else the country
    has_cycle: bool

    @property
    def next(self) -> str:
        """Return the step that comes now; empty when all are done."""
        if self.people <= 1:  # the administrator, who came with the installation
            return "people"
        if self.accounts <= 1:
            return "accounts"
        return "" if self.has_cycle else "cycle"


@blueprint.get("/first-steps")
@requires_role("system_admin")
def index() -> str | Response:
    """Show the steps with what is done of them; a chosen province leads to its list of people."""
    province = request.args.get("province", "")
    if province in provinces():
        return redirect(url_for("staffing.list_form", province=province), code=303)
    return _unit_page() if own_unit() else _national_page()


@blueprint.post("/first-steps")
@requires_role("system_admin")
@confirmed
def colleague() -> str | tuple[str, int] | Response:
    """Give the first colleague an account, and show the invitation slip."""
    with reading() as read:
        form = colleague_form(read)
        if form is None:
            return redirect(url_for("first_steps.index"), code=303)
        bound = form.submit({}, request.form.to_dict(flat=False))
    if not bound.errors:
        try:
            return add_colleague(str(bound.values["name"]))
        except DomainError as refused:
            add_error(bound, "name", refusal(refused)[1])
    return _unit_page(bound), 422


def _unit_page(bound: BoundForm | None = None) -> str:
    site = composition().settings.site_url or request.url_root
    with reading() as read:
        unit, form = own_unit(), colleague_form(read)
        in_force = select(Document.id).where(Document.unit == unit, Document.state.in_(_IN_FORCE), DEVELOPMENT_PLAN)
        return render_template(
            "first_steps/unit.html",
            unit=unit,
            name=area_name(unit),
            province=unit if unit in provinces() else lead_of(unit),
            form=bound or (form.open({}) if form else None),
            here_only=site if opens_here_only(site) else "",
            standing=_standing(read.session, count_invitees(read.session, now=read.now)),
            has_plan=read.session.scalar(select(in_force.exists())),
        )


def _national_page() -> str:
    with reading() as read:
        standing = _standing(read.session, count_invitees(read.session, now=read.now))
    return render_template(
        "first_steps/index.html",
        standing=standing,
        provinces=[(code, name) for code, name in served_choices() if code in provinces()],
        passwords=not composition().settings.emergency_account,
        sends_mail=has_mail(composition().settings),
    )


def _standing(session: Session, uninvited: int) -> Standing:
    parents = select(Unit.parent).where(Unit.owes_data, Unit.closed_at.is_(None)).distinct().limit(2)
    homes = [home for home in session.scalars(parents) if home in provinces()]
    return Standing(
        people=session.scalar(select(func.count()).select_from(Person)) or 0,
        accounts=session.scalar(select(func.count()).select_from(Account)) or 0,
        uninvited=uninvited,
        offices=session.scalar(select(func.count()).select_from(Unit).where(Unit.owes_data, Unit.closed_at.is_(None)))
        or 0,
        offices_at=homes[0] if len(homes) == 1 else NATION,
        has_cycle=any_cycle(session),
    )
