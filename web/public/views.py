"""The public pages that list the provinces and show the status of each one's plans.

A round ("hearing") is one public consultation on a draft, which templates get as `heard`. Its forum is its public
meeting.
"""

from __future__ import annotations

from flask import Response, redirect, render_template, url_for
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.web.core.composition import reading
from saanphaen.web.core.help.guide import pages
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import own_unit
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.public import labels
from saanphaen.web.public.action_plans import action_plan_page
from saanphaen.web.public.approved_plan import approved_plan
from saanphaen.web.public.blueprint import PLAN_PATH, ROUND_PATH, blueprint, cacheable_response
from saanphaen.web.public.outline import outline_of
from saanphaen.web.public.support.queries import supported_uids
from saanphaen.workflows.budget.monitoring.releases.queries import released_years
from saanphaen.workflows.data.releases.queries import count_releases
from saanphaen.workflows.participation.opinions import public_queries
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.participation.surveys.queries import open_surveys
from saanphaen.workflows.plans.content.publication.editions import announced_action_plans
from saanphaen.workflows.plans.registration.queries import find_registered
from saanphaen.workflows.plans.states import is_action_key


@blueprint.get("/", strict_slashes=False)
@public
@describe_route(_l("Choose your province"), expect.ANYONE)
def index() -> AnyResponse:
    """List all provinces and clusters, starting with those that are open for opinions.

    An installation that serves only one unit redirects to that unit.
    """
    with reading() as read:
        if unit := own_unit():
            return redirect(url_for("public.status", unit=unit))
        units = public_queries.public_units(read.session)
        until = public_queries.closing_times_by_unit(read.session, now=read.now)
        return cacheable_response(render_template("public/index.html", units=units, closing_times=until))


@blueprint.get("/help")
@public
@describe_route(_l("User guide"), expect.ANYONE)
def guide() -> Response:
    """Show the user guide's page for citizens here too, where it sets no cookie."""
    return cacheable_response(render_template("public/help.html", page=pages("th")["role-citizen"]))


@blueprint.get("/<unit>", strict_slashes=False)
@public
@describe_route(_l("How far the plan has come"), expect.PUBLIC_PLAN)
def status(unit: str) -> Response:
    """Show the status of the plan that is open for opinions, or else of the newest plan."""
    return _status_page(unit, None)


@blueprint.get(PLAN_PATH, strict_slashes=False)
@public
@describe_route(_l("Other rounds and years"), expect.PUBLIC_PLAN)
def year(unit: str, cycle: str) -> Response:
    """Show the status of one year's plan, or an announced action plan."""
    return action_plan_page(unit, cycle) if is_action_key(cycle) else _status_page(unit, cycle)


@blueprint.get(ROUND_PATH, strict_slashes=False)
@public
@describe_route(_l("Public consultation"), expect.PUBLIC_PLAN)
def hearing(unit: str, cycle: str, number: int) -> Response:
    """Show the overview of one round, with links to its pages."""
    with reading() as read:
        round_ = public_queries.public_round(read.session, unit, cycle, number, now=read.now)
        context = {
            "totals": tally_opinions(read.session, round_),
            "skips": public_queries.skipped_consultation_steps(read.session, round_.document),
        }
        return cacheable_response(render_template("public/hearing.html", heard=round_, **context))


@blueprint.get(f"{ROUND_PATH}/forum")
@public
@describe_route(_l("The forum"), expect.PUBLIC_PLAN)
def forum(unit: str, cycle: str, number: int) -> Response:
    """Show when and where the forum meets, and how to take part."""
    with reading() as read:
        round_ = public_queries.public_round(read.session, unit, cycle, number, now=read.now)
        meeting = public_queries.find_forum(read, round_)
        return cacheable_response(render_template("public/forum.html", heard=round_, forum=meeting, words=labels))


def _status_page(code: str, cycle: str | None) -> Response:
    with reading() as read:
        session = read.session
        unit = public_queries.public_unit(read.session, code)
        plan = public_queries.find_plan(session, unit, cycle, now=read.now)
        round_ = plan.current_round if plan else None
        draft = public_queries.find_draft(session, round_) if round_ and round_.is_open else None
        years = public_queries.plans_of(session, unit)
        announced = public_queries.cycle_in_force(session, unit, now=read.now)
        # `at` holds the plan's URL parameters.
        shown_cycle = plan.at["cycle"] if plan else None
        in_force = (
            public_queries.find_plan(session, unit, announced, now=read.now)
            if announced not in {None, shown_cycle}
            else None
        )
        page = render_template(
            "public/status.html",
            unit=unit,
            plan=plan,
            document=plan and plan.document,
            heard=round_,
            # a plan that was made outside the application
            registered=plan and plan.document.is_registered and find_registered(session, plan.document.plan_key),
            outline=draft and outline_of(read.session, draft),
            totals=round_ and tally_opinions(session, round_),
            forum=round_ and public_queries.find_forum(read, round_),
            in_force=in_force,
            approved=approved_plan(session, plan) or approved_plan(session, in_force),
            years={key: document for key, document in years.items() if key not in {shown_cycle, announced}},
            # the fiscal years whose project progress is published
            delivery_years=released_years(session, unit.code),
            action_plans=announced_action_plans(session, unit.code),
            surveys=open_surveys(session, unit.code, read.now),
            has_support=bool(supported_uids(session, unit.code)),
            has_data=count_releases(session, unit.code) > 0,
            related_units=public_queries.related_units(session, unit, now=read.now),
            words=labels,
        )
        return cacheable_response(page)
