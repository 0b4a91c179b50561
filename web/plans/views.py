"""The list of plans, and the page of a plan with its parts."""

from __future__ import annotations

from flask import Blueprint, Response, make_response, render_template, request
from flask_login import current_user

from web.core.briefing import Concern, Fact, Severity
from web.core.composition import reading
from web.core.route_guards import signed_in
from web.plans.list_page import STATES, Wish, read_list
from web.plans.page import ALL, build_view, render_page, visible_document
from web.plans.runs import chosen_run, runs_of
from web.plans.standing import sentence_of_wait
from web.text.ladders import diagram_for_reader
from workflows.plans.errors import PlanNotFound
from workflows.plans.schedule.cycle_permissions import may_open_cycle
from workflows.plans.schedule.cycles import plan_key

blueprint = Blueprint("plans", __name__, url_prefix="/plans")
blueprint.add_app_template_global(Fact)
blueprint.add_app_template_global(Concern)
blueprint.add_app_template_global(Severity)
blueprint.add_app_template_global(sentence_of_wait)


@blueprint.get("")
@signed_in
def index() -> str:
    """Show the plans that the person sees."""
    with reading() as read:
        return render_template(
            "plans/index.html",
            view=read_list(read, Wish.from_query(request.args)),
            states=STATES,
            may_open_cycle=may_open_cycle(read.session, current_user.actor.groups),
        )


@blueprint.get("/<cycle>/<unit>")
@signed_in
def plan(cycle: str, unit: str) -> str:
    """Show a plan: where it stands, and the part that the URL asks for."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        view = build_view(read, current_user, document)
        asked = request.args.get("tab", "")
        tab = asked if asked == ALL or asked in {entry.code for entry in view.tabs} else ""
        return render_page(read, document, view, tab=tab, run=request.args.get("run", ""))


@blueprint.get("/<cycle>/<unit>/diagram.bpmn")
@signed_in
def diagram(cycle: str, unit: str) -> Response:
    """Answer the diagram of one of the plan's runs."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        chosen = chosen_run(runs_of(read, document), request.args.get("run", ""))
        if chosen is None:
            raise PlanNotFound(f"Expected a running process of {document.plan_key}, but there is none.")
        answer = make_response(diagram_for_reader(read.deployments.drawing(chosen.definition_id)))
    answer.mimetype = "application/xml"
    return answer
