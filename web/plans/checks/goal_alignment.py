"""The page that links content objects to regional and national goals.

The goals are nodes of reference trees. For each development issue (a strategic theme of the plan), the page also shows
its chain: the numbers of related needs, guidelines, indicators and projects.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

from flask import redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Code, Query, SearchText
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.checks.alignment_form import AlignmentForm
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.web.plans.plan_page.shown_version import shows_edition
from saanphaen.web.plans.working_copy import load_workspace, load_writable_workspace
from saanphaen.workflows.plans.content.checks.alignment import load_reference_trees, suggested_nodes
from saanphaen.workflows.plans.content.objects.kinds import Body, Guideline, Indicator, Issue, Need, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.project_issues import issue_ids_of
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.references.trees import MAX_CHOICES, search_nodes


class GoalQuery(Query):
    """The object to link, and the search for goals."""

    uid = Code()
    text = SearchText(name="q")


@dataclass(frozen=True, slots=True)
class Chain:
    """An object that can be aligned with higher goals.

    For an issue, `related_counts` counts its related objects by kind.
    """

    item: Item[Body]
    name: str
    related_counts: Sequence[tuple[str, int]]


@blueprint.get("/plans/<cycle>/<unit>/findings/above")
@signed_in
@describe_route(_l("Links to regional and national levels"), expect.PLAN_STAFF)
@shows_edition
def above(cycle: str, unit: str) -> tuple[str, int]:
    """Show all chains or, with `uid`, one object's chain and the goals that it can be linked to."""
    return _page(cycle, unit)


def _page(cycle: str, unit: str, rejected_form: AlignmentForm | None = None) -> tuple[str, int]:
    search_text = GoalQuery().text
    with reading() as read:
        workspace = load_workspace(read, cycle, unit)
        content = workspace.content
        selected = workspace.content.items.get(GoalQuery().uid)
        trees = load_reference_trees(read.session, content)
        linked_names = defaultdict(list)
        for content_object in [selected] if selected else content.items.values():
            for alignment in content_object.body.alignments:
                node = trees.nodes.get((alignment.tree, alignment.node))
                if node and not node.is_reused(alignment.name):
                    linked_names[alignment.tree, alignment.node].append(name_of(content_object, content))
        versions = sorted(trees.versions.values(), key=lambda tree: tree.code in trees.of_level(national=True))
        goal_choices = [(version, search_nodes(read.session, version, search_text)) for version in versions]
        form = rejected_form or AlignmentForm(content, selected.uid if selected else "")
        return form.render(
            "findings/above.html",
            space=workspace,
            selected_object=selected,
            trees=trees,
            linked_names=linked_names,
            goal_choices=goal_choices,
            search_text=search_text,
            chains=_chains(content, [selected] if selected else [*content.every(Issue), *content.every(ProjectSet)]),
            max_choices=MAX_CHOICES,
            suggested=suggested_nodes(read.session, content, selected, versions)
            if selected and not search_text
            else [],
        )


@blueprint.post("/plans/<cycle>/<unit>/findings/above")
@signed_in
@describe_route(_l("Link a part of a plan to a regional or national target"), expect.DRAFT_EDITORS.checked)
def align(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Link an object to goals, or remove a link."""
    with reading() as read:
        form = AlignmentForm(load_writable_workspace(read, cycle, unit).content, GoalQuery().uid)
    if not (saved := form.submit(form.save)):
        return _page(cycle, unit, form)
    confirm_outcome(saved.result, _("The link has been removed.") if form.removes else _("The link is saved."))
    return redirect(url_for("findings.above", cycle=cycle, unit=unit, uid=form.uid), code=303)


def _chains(content: Content, items: Sequence[Item[Body]]) -> list[Chain]:
    project_counts = Counter(uid for project in content.every(Project) for uid in issue_ids_of(content, project))
    return [
        Chain(content_object, name_of(content_object, content), _count_related(content, content_object, project_counts))
        for content_object in items
    ]


def _count_related(content: Content, issue: Item[Body], project_counts: Counter[str]) -> list[tuple[str, int]]:
    if not isinstance(issue.body, Issue):
        return []
    within = content.subtree(issue.uid)
    linked_uids = {link.uid for link in issue.body.links}
    needs = [
        need
        for need in content.every(Need)
        if need.uid in linked_uids or issue.uid in {link.uid for link in need.body.links}
    ]
    return [
        (_("Problem or need"), len(needs)),
        (_("Development guideline"), len(content.parts(issue.uid, Guideline))),
        (_("Indicator"), sum(isinstance(part.body, Indicator) for part in within)),
        (_("Project"), project_counts[issue.uid]),
    ]
