"""The chain of each issue, from needs to projects and up to region and nation; here objects are linked to nodes."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

from flask import flash, redirect, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import reading
from web.core.permissions.route_guards import signed_in
from web.core.task_forms.values import clean_text
from web.plans.checks.alignment_form import AlignmentForm
from web.plans.checks.blueprint import blueprint
from web.plans.editions.object_descriptions import name_of
from web.plans.working_copy import plan_to_write, workspace
from workflows.plans.content.checks.alignment import suggested_nodes, trees_of
from workflows.plans.content.objects.kinds import Body, Guideline, Indicator, Issue, Need, Project, ProjectSet
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.projects.project_issues import issue_ids_of
from workflows.plans.references.trees import MOST_FOUND, choices

_LONGEST_SEARCH = 200


@dataclass(frozen=True, slots=True)
class Chain:
    """An object that serves something above the plan; of an issue, how many stand at each link below it."""

    item: Item[Body]
    name: str
    links: Sequence[tuple[str, int]]


@blueprint.get("/plans/<cycle>/<unit>/findings/above")
@signed_in
def above(cycle: str, unit: str) -> tuple[str, int]:
    """Show the chains; with `uid` that of one object, and the nodes that can be chosen for it."""
    return _page(cycle, unit)


def _page(cycle: str, unit: str, refused: AlignmentForm | None = None) -> tuple[str, int]:
    words = clean_text(request.args.get("q", ""))[:_LONGEST_SEARCH]
    with reading() as read:
        space = workspace(read, cycle, unit)
        content, one = space.content, space.content.items.get(request.args.get("uid", ""))
        trees = trees_of(read.session, content)
        served = defaultdict(list)
        for item in [one] if one else content.items.values():
            for its in item.body.alignments:
                node = trees.nodes.get((its.tree, its.node))
                if node and not node.is_reused(its.name):
                    served[its.tree, its.node].append(name_of(item, content))
        versions = sorted(trees.versions.values(), key=lambda its: its.code in trees.of_level(national=True))
        offered = [(version, choices(read.session, version, words)) for version in versions]
        form = refused or AlignmentForm(content, one.uid if one else "")
        return form.render(
            "findings/above.html",
            space=space,
            one=one,
            trees=trees,
            served=served,
            offered=offered,
            words=words,
            chains=_chains(content, [one] if one else [*content.every(Issue), *content.every(ProjectSet)]),
            most=MOST_FOUND,
            suggested=suggested_nodes(read.session, content, one, versions) if one and not words else [],
        )


@blueprint.post("/plans/<cycle>/<unit>/findings/above")
@signed_in
def align(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Link an object to some nodes, or take a link away."""
    with reading() as read:
        plan_to_write(read, cycle, unit)
        form = AlignmentForm(workspace(read, cycle, unit).content, request.args.get("uid", ""))
    if not form.submit(form.save):
        return _page(cycle, unit, form)
    flash(_("The link has been removed.") if form.removes else _("The link is saved."), "done")
    return redirect(url_for("findings.above", cycle=cycle, unit=unit, uid=form.uid), code=303)


def _chains(content: Content, items: Sequence[Item[Body]]) -> list[Chain]:
    serving = Counter(uid for project in content.every(Project) for uid in issue_ids_of(content, project))
    return [Chain(item, name_of(item, content), _links(content, item, serving)) for item in items]


def _links(content: Content, issue: Item[Body], serving: Counter[str]) -> list[tuple[str, int]]:
    if not isinstance(issue.body, Issue):
        return []
    within, own = content.within(issue.uid), {link.uid for link in issue.body.links}
    needs = [one for one in content.every(Need) if one.uid in own or issue.uid in {its.uid for its in one.body.links}]
    return [
        (_("Problem or need"), len(needs)),
        (_("Development guideline"), len(content.parts(issue.uid, Guideline))),
        (_("Indicator"), sum(isinstance(one.body, Indicator) for one in within)),
        (_("Project"), serving[issue.uid]),
    ]
