"""Prepares findings for display, with their text, their object, whether they block and who answered them.

A finding is a problem that an automatic check found in a plan's content, and `Gap` lists its kinds. A writer answers a
finding by dismissing it with a reason, or by judging a possible duplicate. The working copy is the plan's editable
content.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import g, url_for
from flask_login import current_user

from saanphaen.web.core.composition import Reading, current_or_new_reading, directory
from saanphaen.web.core.text.finding_kinds import FindingGroup, by_cause
from saanphaen.web.core.text.plan_content import KINDS, LIKENESSES, describe_gap
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT, INVALID_YEAR
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.unreleased_data import NEEDS_RELEASE, plan_release_url
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.web.plans.working_copy import content_edit_url, plan_url_arguments
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.content.checks.alignment import load_reference_trees
from saanphaen.workflows.plans.content.checks.blocking_rules import filter_blocking, rules_at, strictest_rules
from saanphaen.workflows.plans.content.checks.cited_baselines import baseline_findings
from saanphaen.workflows.plans.content.checks.findings import (
    PLAN_LEVEL_GAPS,
    ContentFinding,
    Gap,
    all_findings,
    by_budget_impact,
)
from saanphaen.workflows.plans.content.checks.funding_findings import FUNDING_GAPS, funding_findings
from saanphaen.workflows.plans.content.checks.lesson_findings import lesson_findings
from saanphaen.workflows.plans.content.checks.live_findings import live_findings
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.offers.merged import find_stray_offer_parts
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.editions.required_files import Demand, FileRequirement, signing_step_for
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.queries.remarks import RemarkView, remarks_of_unit
from saanphaen.workflows.plans.rules.plan_types import cycle_kind_of

_ADD_PART_ANCHORS: Final = {
    Gap.ISSUE_WITHOUT_GUIDELINE: f"below-{Kind.GUIDELINE}",
    Gap.ISSUE_WITHOUT_INDICATOR: f"below-{Kind.INDICATOR}",
    Gap.PROJECT_WITHOUT_ACTIVITY: "money-title",
}
"""The anchor on an object's page at which the missing part is added."""

_ADVICE_BY_FIELD = dict.fromkeys(("money", "total"), INVALID_AMOUNT) | dict.fromkeys(
    ("first_year", "last_year", "baseline_year"), INVALID_YEAR
)


@dataclass(frozen=True, slots=True)
class FindingView:
    """One finding on a page."""

    finding: ContentFinding
    content: Content
    # Whether the finding prevents submission.
    blocks: bool = False
    must_be_fixed: bool = False  # dismissing the finding does not unblock the step
    answered_by: str = ""  # the name of the person who answered the finding

    @property
    def description(self) -> str:
        """The description of the problem."""
        description = describe_gap(self.finding)
        advice = _ADVICE_BY_FIELD.get(self.finding.field.partition(".")[0])
        return f"{description} {advice}" if advice and self.finding.code is Gap.UNREADABLE else description

    @property
    def name(self) -> str:
        """The kind and name of the finding's object, or the kind of object that the plan lacks."""
        if lacking := PLAN_LEVEL_GAPS.get(self.finding.code):
            return str(KINDS[lacking])
        content_object = self.content.items[self.finding.uid]
        parent = self.content.parent_of(content_object)
        if parent is not None and not content_object.body.name.strip():
            return f"{KINDS[content_object.body.kind]} ({name_of(parent, self.content)})"
        return f"{KINDS[content_object.body.kind]}: {name_of(content_object, self.content)}"

    @property
    def url(self) -> str:
        """The URL of the page on which the finding is fixed."""
        # These findings concern statistics that have not been released to the public.
        if self.finding.code in NEEDS_RELEASE and (self.finding.is_open or self.blocks):
            return plan_release_url(self.content)
        if self.finding.code is Gap.LESSONS_UNANSWERED:
            return url_for("previous_plan.show", **plan_url_arguments(self.content.frame.plan))
        if self.finding.field == "alignments":
            return url_for("findings.above", **plan_url_arguments(self.content.frame.plan), uid=self.finding.uid)
        if lacking := PLAN_LEVEL_GAPS.get(self.finding.code):
            return url_for("writing.index", **plan_url_arguments(self.content.frame.plan), list=lacking)
        return content_edit_url(
            self.content, self.finding.uid, _ADD_PART_ANCHORS.get(self.finding.code, self.finding.field)
        )

    @property
    def answer_url(self) -> str:
        """The URL at which the finding is dismissed, or possible duplicates are reviewed."""
        place = plan_url_arguments(self.content.frame.plan)
        return url_for("findings.index", **place, about=self.finding.uid, _anchor=f"finding-{self.finding.key}")

    @property
    def verdict(self) -> str:
        """The label of the verdict on a pair of possible duplicates."""
        answer = self.finding.answer
        return str(LIKENESSES[answer.likeness]) if answer is not None and answer.likeness else ""


def build_finding_views(
    read: Reading,
    content: Content,
    findings: Sequence[ContentFinding],
    rules: Mapping[Gap, FileRequirement] | None = None,
) -> list[FindingView]:
    """Return views of findings, with blocking ones first and then those that can change the total."""
    blocked = set(filter_blocking(findings, rules)) if rules else set()
    people = {finding.answer.by for finding in findings if finding.answer is not None}
    names = directory().names_then(read.session, people) if people else None
    views: list[FindingView] = []
    for finding in findings:
        must_be_fixed = rules is not None and rules[finding.code].demand is Demand.REQUIRED
        answered_by = ""
        if names and (answer := finding.answer):
            answered_by = names.shown(answer.by, dt.datetime.combine(answer.on, dt.time.max, BANGKOK))
        views.append(
            FindingView(
                finding, content, blocks=finding in blocked, must_be_fixed=must_be_fixed, answered_by=answered_by
            )
        )
    return sorted(views, key=lambda view: () if view.blocks else by_budget_impact(view.finding))


def counted_twice(content: Content, findings: Sequence[ContentFinding]) -> list[FindingView]:
    """Return the pairs confirmed as the same project, whose budget every total counts twice."""
    return [FindingView(finding, content) for finding in findings if finding.counts_twice]


def working_copy_findings(
    read: Reading, content: Content, *, with_projects: bool = True, project_uids: Collection[str] | None = None
) -> list[FindingView]:
    """Return the findings of a working copy. Consequences of other findings are included only if they block a step.

    Without `with_projects`, findings on projects and project sets are omitted unless they can block.
    """
    rules = strictest_rules(read.session, get_document(read.session, content.frame.plan))
    project_gaps = {gap for gap in Gap if with_projects or rules[gap].demand is not Demand.FREE}
    # Strays are parts left in a cluster's plan although the answer to their province's offer excludes them.
    strays = find_stray_offer_parts(read.session, content) if Gap.LEFT_OF_OFFER in project_gaps else ()
    trees = load_reference_trees(read.session, content)
    baselines = baseline_findings(read.session, content)
    live = live_findings(read.session, content) + lesson_findings(read.session, content)
    if FUNDING_GAPS & project_gaps:
        live += funding_findings(read.session, content)
    findings = all_findings(
        content,
        trees,
        project_gaps=project_gaps,
        project_uids=project_uids,
        stray_uids=strays,
        baselines=baselines,
        live=live,
    )
    return [
        view
        for view in build_finding_views(read, content, findings, rules)
        if view.blocks or not view.finding.is_consequence
    ]


def unresolved_findings(
    content: Content, *, with_projects: bool = True, project_uids: Collection[str] | None = None
) -> list[FindingView]:
    """Return a working copy's open or blocking findings. With `project_uids`, other projects may be omitted."""
    with current_or_new_reading() as read:
        findings = working_copy_findings(read, content, with_projects=with_projects, project_uids=project_uids)
    return [view for view in findings if view.finding.is_open or view.blocks]


@blueprint.app_template_global()
def findings_at(content: Content, uid: str | None = None, field: str | None = None) -> list[FindingView]:
    """Return the open findings of a working copy, of one object with its parts, or of one field."""
    cached: dict[Content, list[FindingView]] = g.setdefault("findings_of_contents", {})
    if content not in cached:
        cached[content] = unresolved_findings(content)
    if uid is None or uid not in content.items:
        return cached[content] if uid is None else []
    if field is not None:
        object_views = (view for view in cached[content] if view.finding.uid == uid)
        return [view for view in object_views if field in {view.finding.field, view.finding.field.partition(".")[0]}]
    within = {part.uid for part in content.subtree(uid)}
    return [view for view in cached[content] if view.finding.uid in within and view.finding.code not in PLAN_LEVEL_GAPS]


@blueprint.app_template_global()
def kinds_among(views: Sequence[FindingView]) -> list[FindingGroup[FindingView]]:
    """Group findings by cause."""
    return by_cause(views, lambda view: view.finding)


@blueprint.app_template_global()
def answer_groups(views: Sequence[FindingView]) -> list[FindingGroup[FindingView]]:
    """Group answered findings by cause, verdict and reason."""
    groups: defaultdict[tuple[str, str, str], list[FindingView]] = defaultdict(list)
    for view in views:
        groups[view.finding.cause, view.verdict, view.finding.answer.reason if view.finding.answer else ""].append(view)
    return [FindingGroup(group[0].finding, group) for group in groups.values()]


@blueprint.app_template_global()
def remarks_at(content: Content, uid: str | None = None) -> list[RemarkView]:
    """Return a plan's open remarks, or those pinned to one object, if the user is in the plan's unit.

    Promises for later years are omitted.
    """
    cached: dict[Content, dict[str | None, list[RemarkView]]] = g.setdefault("remarks_of_contents", {})
    if content not in cached:
        cached[content] = defaultdict(list)
        with current_or_new_reading() as read:
            if is_own_plan(document := get_document(read.session, content.frame.plan)):
                kind = cycle_kind_of(read.session, document)
                for remark in remarks_of_unit(read.session, document.unit, kind=kind, only_open=True):
                    if not remark.is_promised_after(to_buddhist_year(content.frame.fiscal_year)):
                        cached[content][remark.about].append(remark)
    return (
        cached[content][uid]
        if uid
        else [open_remark for remarks in cached[content].values() for open_remark in remarks]
    )


def count_blocking_signature(read: Reading, document: Document, findings: Sequence[ContentFinding]) -> int | None:
    """Return how many findings block a plan's signature, or None if the user is not in the plan's unit."""
    return (
        len(filter_blocking(findings, rules_at(read.session, signing_step_for(document))))
        if is_own_plan(document)
        else None
    )


def is_own_plan(document: Document) -> bool:
    """Return whether the signed-in person belongs to the unit that writes a plan."""
    return classify_reader(current_user.actor.capacity, document) is Reader.OWN
