"""Where a plan stands: the choice of a province, its lasting address, each of its years and rounds."""

from __future__ import annotations

from flask import Response, redirect, render_template, url_for
from werkzeug.wrappers import Response as AnyResponse

from web.core.composition import reading
from web.core.help.guide import pages
from web.core.permissions.installation_scope import own_unit
from web.core.permissions.route_guards import public
from web.public import labels
from web.public.action_plans import action_plan_page
from web.public.approved_plan import approved_plan
from web.public.blueprint import PLAN, ROUND, blueprint, shared
from web.public.outline import outline_of
from web.public.support.queries import supported
from workflows.budget.monitoring.releases.queries import released_years
from workflows.data.releases.queries import count_releases
from workflows.participation.opinions import public_queries as seen
from workflows.participation.opinions.process.unanswered_check import tally
from workflows.participation.surveys.queries import open_surveys
from workflows.plans.content.public_editions import announced_action_plans
from workflows.plans.registration.queries import find_registered
from workflows.plans.states import DocumentState, is_action_key


@blueprint.get("/", strict_slashes=False)
@public
def index() -> AnyResponse:
    """Offer all provinces and clusters; first those that take opinions now. One served unit needs no choice."""
    with reading() as read:
        if unit := own_unit():
            return redirect(url_for("public.status", unit=unit))
        units, until = seen.public_units(read.session), seen.open_until(read.session, now=read.now)
        return shared(render_template("public/index.html", units=units, until=until))


@blueprint.get("/help")
@public
def guide() -> Response:
    """Show the user guide's page for citizens here too, where it sets no cookie."""
    return shared(render_template("public/help.html", page=pages("th")["role-citizen"]))


@blueprint.get("/<unit>", strict_slashes=False)
@public
def status(unit: str) -> Response:
    """Say where the plan stands that takes opinions, else the newest."""
    return _standing(unit, None)


@blueprint.get(PLAN, strict_slashes=False)
@public
def year(unit: str, cycle: str) -> Response:
    """Say where the plan of one year stands, or show an announced action plan."""
    return action_plan_page(unit, cycle) if is_action_key(cycle) else _standing(unit, cycle)


@blueprint.get(ROUND, strict_slashes=False)
@public
def hearing(unit: str, cycle: str, number: int) -> Response:
    """Lead to all that there is of one round."""
    with reading() as read:
        heard = seen.public_round(read.session, unit, cycle, number, now=read.now)
        told = {"totals": tally(read.session, heard), "skips": seen.skips_of(read.session, heard.document)}
        return shared(render_template("public/hearing.html", heard=heard, **told))


@blueprint.get(f"{ROUND}/forum")
@public
def forum(unit: str, cycle: str, number: int) -> Response:
    """Say when and where people meet, and how to take part."""
    with reading() as read:
        heard = seen.public_round(read.session, unit, cycle, number, now=read.now)
        found = seen.find_forum(read, heard)
        return shared(render_template("public/forum.html", heard=heard, forum=found, words=labels))


def _standing(code: str, cycle: str | None) -> Response:
    with reading() as read:
        session, unit = read.session, seen.public_unit(read.session, code)
        plan = seen.find_plan(session, unit, cycle, now=read.now)
        heard = plan.current_round if plan else None
        draft = seen.find_draft(session, heard) if heard and heard.is_open else None
        years = seen.plans_of(session, unit)
        announced = next((key for key, one in years.items() if one.state == DocumentState.ANNOUNCED), None)
        shown = plan.at["cycle"] if plan else None
        in_force = seen.find_plan(session, unit, announced, now=read.now) if announced not in {None, shown} else None
        page = render_template(
            "public/status.html",
            unit=unit,
            plan=plan,
            document=plan and plan.document,
            heard=heard,
            registered=plan and plan.document.is_registered and find_registered(session, plan.document.plan_key),
            outline=draft and outline_of(read.session, draft),
            totals=heard and tally(session, heard),
            forum=heard and seen.find_forum(read, heard),
            in_force=in_force,
            approved=approved_plan(session, plan) or approved_plan(session, in_force),
            years={key: one for key, one in years.items() if key not in {shown, announced}},
            delivery_years=released_years(session, unit.code),
            action_plans=announced_action_plans(session, unit.code),
            surveys=open_surveys(session, unit.code, read.now),
            has_support=bool(supported(session, unit.code)),
            has_data=count_releases(session, unit.code) > 0,
            beside=seen.units_beside(session, unit, now=read.now),
            words=labels,
        )
        return shared(page)
