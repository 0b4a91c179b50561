"""Findings as pages show them: in words, with their object, whether they block, and who has answered them."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import g, url_for
from flask_login import current_user

from web.core.composition import Reading, directory, reading_at_hand
from web.core.text.finding_kinds import OfKind, by_cause
from web.core.text.plan_content import KINDS, LIKENESSES, gap_words
from web.plans.checks.blueprint import blueprint
from web.plans.checks.unreleased_data import NEEDS_RELEASE, plan_release_url
from web.plans.editions.object_descriptions import name_of
from web.plans.working_copy import content_address, place_of
from workflows.core.calendar import BANGKOK
from workflows.core.fiscal_years import to_buddhist_year
from workflows.plans.access.edition_access import Reader, reader_of
from workflows.plans.content.checks.alignment import trees_of
from workflows.plans.content.checks.blocking_rules import blocking, rules_at, rules_on_the_way
from workflows.plans.content.checks.cited_baselines import baseline_findings
from workflows.plans.content.checks.findings import OF_THE_PLAN, Finding, Gap, all_findings, by_weight
from workflows.plans.content.checks.lesson_findings import lesson_findings
from workflows.plans.content.checks.live_findings import live_findings
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.offers.merged import strays_in
from workflows.plans.editions.lifecycle import get_document
from workflows.plans.editions.required_files import Demand, Rule, signing_of
from workflows.plans.models import Document
from workflows.plans.queries.remarks import ObservationView, observations
from workflows.plans.rules.plan_types import kind_of

_ADDED_AT: Final = {
    Gap.ISSUE_WITHOUT_GUIDELINE: f"below-{Kind.GUIDELINE}",
    Gap.ISSUE_WITHOUT_INDICATOR: f"below-{Kind.INDICATOR}",
    Gap.PROJECT_WITHOUT_ACTIVITY: "money-title",
}
"""Where on the page of an object the part is added that it lacks."""


@dataclass(frozen=True, slots=True)
class Shown:
    """One finding on a page."""

    finding: Finding
    content: Content
    blocks: bool = False
    must_be_mended: bool = False  # setting it aside does not help
    by: str = ""  # who has answered it

    @property
    def words(self) -> str:
        """What is wrong."""
        return gap_words(self.finding)

    @property
    def name(self) -> str:
        """What its object is, and is called; or what the plan lacks."""
        if lacking := OF_THE_PLAN.get(self.finding.code):
            return str(KINDS[lacking])
        item = self.content.items[self.finding.uid]
        above = self.content.above(item)
        if above is not None and not item.body.name.strip():
            return f"{KINDS[item.body.kind]} ({name_of(above, self.content)})"
        return f"{KINDS[item.body.kind]}: {name_of(item, self.content)}"

    @property
    def address(self) -> str:
        """Where it is mended."""
        if self.finding.code in NEEDS_RELEASE and (self.finding.is_open or self.blocks):
            return plan_release_url(self.content)
        if self.finding.code is Gap.LESSONS_UNANSWERED:
            return url_for("previous_plan.show", **place_of(self.content.frame.plan))
        if self.finding.field == "alignments":
            return url_for("findings.above", **place_of(self.content.frame.plan), uid=self.finding.uid)
        if lacking := OF_THE_PLAN.get(self.finding.code):
            return url_for("writing.index", **place_of(self.content.frame.plan), list=lacking)
        return content_address(self.content, self.finding.uid, _ADDED_AT.get(self.finding.code, self.finding.field))

    @property
    def answered_at(self) -> str:
        """Where it is set aside, or told apart."""
        place = place_of(self.content.frame.plan)
        return url_for("findings.index", **place, about=self.finding.uid, _anchor=f"finding-{self.finding.key}")

    @property
    def verdict(self) -> str:
        """What its pair was said to be."""
        answer = self.finding.answer
        return str(LIKENESSES[answer.likeness]) if answer is not None and answer.likeness else ""


def shown(
    read: Reading, content: Content, findings: Sequence[Finding], rules: Mapping[Gap, Rule] | None = None
) -> list[Shown]:
    """Return findings for a page, those that block first, then those that can change the total."""
    blocked = set(blocking(findings, rules)) if rules else set()
    people = {one.answer.by for one in findings if one.answer is not None}
    names = directory().names_then(read.session, people) if people else None
    lines = [
        Shown(
            one,
            content,
            blocks=one in blocked,
            must_be_mended=rules is not None and rules[one.code].demand is Demand.REQUIRED,
            by=names.shown(said.by, dt.datetime.combine(said.on, dt.time.max, BANGKOK))
            if names and (said := one.answer)
            else "",
        )
        for one in findings
    ]
    return sorted(lines, key=lambda one: () if one.blocks else by_weight(one.finding))


def counted_twice(content: Content, findings: Sequence[Finding]) -> list[Shown]:
    """Return the pairs that were called the same project, so that every total has their money twice."""
    return [Shown(one, content) for one in findings if one.counts_twice]


def of_working_copy(
    read: Reading, content: Content, *, with_projects: bool = True, among: Collection[str] | None = None
) -> list[Shown]:
    """Return the findings of a working copy. Consequences of other findings are included only if they block a step.

    Unless `with_projects`, those of sets and projects are left out where they cannot block.
    """
    rules = rules_on_the_way(read.session, get_document(read.session, content.frame.plan))
    wanted = {gap for gap in Gap if with_projects or rules[gap].demand is not Demand.FREE}
    strays = strays_in(read.session, content) if Gap.LEFT_OF_OFFER in wanted else ()
    trees, baselines = trees_of(read.session, content), baseline_findings(read.session, content)
    live = live_findings(read.session, content) + lesson_findings(read.session, content)
    found = all_findings(content, trees, of_projects=wanted, among=among, strays=strays, baselines=baselines, live=live)
    return [one for one in shown(read, content, found, rules) if one.blocks or not one.finding.is_consequence]


def waiting_in(content: Content, *, with_projects: bool = True, among: Collection[str] | None = None) -> list[Shown]:
    """Return the findings of a working copy that are open or block; with `among`, at least those of these projects."""
    with reading_at_hand() as read:
        found = of_working_copy(read, content, with_projects=with_projects, among=among)
    return [one for one in found if one.finding.is_open or one.blocks]


@blueprint.app_template_global()
def findings_at(content: Content, uid: str | None = None, field: str | None = None) -> list[Shown]:
    """Return what is open in a working copy: all, of an object with its parts, or of one of its fields."""
    known: dict[Content, list[Shown]] = g.setdefault("findings_of_contents", {})
    if content not in known:
        known[content] = waiting_in(content)
    if uid is None or uid not in content.items:
        return known[content] if uid is None else []
    if field is not None:
        own = (one for one in known[content] if one.finding.uid == uid)
        return [one for one in own if field in {one.finding.field, one.finding.field.partition(".")[0]}]
    within = {one.uid for one in content.within(uid)}
    return [one for one in known[content] if one.finding.uid in within and one.finding.code not in OF_THE_PLAN]


@blueprint.app_template_global()
def kinds_among(lines: Sequence[Shown]) -> list[OfKind[Shown]]:
    """Group findings by cause."""
    return by_cause(lines, lambda one: one.finding)


@blueprint.app_template_global()
def answer_groups(lines: Sequence[Shown]) -> list[OfKind[Shown]]:
    """Group answered findings by cause, verdict and reason."""
    groups: defaultdict[tuple[str, str, str], list[Shown]] = defaultdict(list)
    for one in lines:
        groups[one.finding.cause, one.verdict, one.finding.answer.reason if one.finding.answer else ""].append(one)
    return [OfKind(group[0].finding, group) for group in groups.values()]


@blueprint.app_template_global()
def remarks_at(content: Content, uid: str | None = None) -> list[ObservationView]:
    """Return to a plan's unit its open remarks, or those pinned to one item, without promises for later years."""
    known: dict[Content, dict[str | None, list[ObservationView]]] = g.setdefault("remarks_of_contents", {})
    if content not in known:
        known[content] = defaultdict(list)
        with reading_at_hand() as read:
            if is_own(document := get_document(read.session, content.frame.plan)):
                kind = kind_of(read.session, document)
                for remark in observations(read.session, document.unit, kind=kind, only_open=True):
                    if not remark.is_promised_after(to_buddhist_year(content.frame.fiscal_year)):
                        known[content][remark.about].append(remark)
    return known[content][uid] if uid else [one for some in known[content].values() for one in some]


def before_signature(read: Reading, document: Document, findings: Sequence[Finding]) -> int | None:
    """Return to a plan's unit how many findings keep it from being signed; None to everybody else."""
    return len(blocking(findings, rules_at(read.session, signing_of(document)))) if is_own(document) else None


def is_own(document: Document) -> bool:
    """Tell whether the signed-in person is of the unit that makes a plan."""
    return reader_of(current_user.actor.capacity, document) is Reader.OWN
