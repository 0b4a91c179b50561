"""The typed names of a working copy on one page, where its writers match each for all projects at once."""

from __future__ import annotations

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import reading, transact
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.core.text.plan_content import field_title
from web.plans.checks.blueprint import blueprint
from web.plans.checks.number_question import NumberQuestion
from web.plans.working_copy import plan_to_write, workspace
from workflows.plans.content.editing import name_resolution
from workflows.plans.content.editing.office_registration import missing_offices
from workflows.plans.content.editing.shared_numbers import match_with_answers
from workflows.plans.content.objects.unmatched_names import best_guess, typed_names, without_issue


@blueprint.get("/plans/<cycle>/<unit>/names")
@signed_in
def names(cycle: str, unit: str) -> str:
    """List each name once, with what it may mean."""
    with reading() as read:
        space = workspace(read, cycle, unit)
        only = request.args.get("field") or None
        found = [one for one in typed_names(space.content) if only in {None, one.field}]
        part = offset_page("page", len(found))
        lines = part.slice(found)
        meanings = {
            name: name_resolution.meanings(read.session, space.content, name) for name in {one.field for one in lines}
        }
        return render_template(
            "findings/names.html",
            space=space,
            part=part,
            only=only,
            missing=missing_offices(read.session, space.content),
            additions={
                one.key: choice for one in lines if (choice := name_resolution.default_addition(space.content, one))
            },
            groups={one.field: [its for its in lines if its.field == one.field] for one in lines},
            meanings=meanings,
            makings={name: name_resolution.makings(space.content, name) for name in meanings},
            same=name_resolution.same_names(read.session, space.content, lines),
            guesses={one.key: best_guess(one, meanings[one.field]) for one in lines},
            without_issue=without_issue(found),
            title_of=field_title,
        )


@blueprint.post("/plans/<cycle>/<unit>/names")
@signed_in
def match_names(cycle: str, unit: str) -> Response | str:
    """Match or make what was chosen."""
    with reading() as read:
        plan = plan_to_write(read, cycle, unit).plan_key
    chosen = request.form.to_dict()
    for addition in " ".join(request.form.getlist("add_rest")).split():
        key, _equals, choice = addition.partition("=")
        chosen[key] = chosen.get(key) or choice
    with reading() as read:
        question = NumberQuestion(workspace(read, cycle, unit), chosen)
        if question.is_open:
            return question.render()
    done, gone = transact(lambda uow: match_with_answers(uow, plan, chosen, question.answers))
    if done:
        flash(_("Names matched throughout the plan: %(count)s", count=done), "done")
    if gone:
        flash(_("Some of what you chose no longer exists. Choose again for the names that are left."), "due")
    elif not done:
        flash(_("Nothing has been changed."), "due")
    following = "findings.index" if request.args.get("field") else "findings.names"
    return redirect(url_for(following, cycle=cycle, unit=unit), code=303)
