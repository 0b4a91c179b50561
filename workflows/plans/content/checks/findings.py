"""Checks a plan's content for missing links, wrong sums and years, missing baselines, and duplicates.

Links are checked in both directions along the chain need → issue → guideline → indicator → project → activity. Each
issue must also link to higher-level plans, whose goals are the nodes of `Trees`. Each problem is a finding, and `Gap`
is its kind. A project serves the objects that it links to.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import chain, pairwise
from typing import Final, cast

from saanphaen.workflows.core.money import format_fixed_baht
from saanphaen.workflows.imports.readers.values.amounts import MIN_PROJECT_SATANG, would_lose_digits
from saanphaen.workflows.imports.readers.values.years import read_year
from saanphaen.workflows.plans.content.checks.causes import mark_consequences
from saanphaen.workflows.plans.content.checks.chapter_findings import chapter_findings
from saanphaen.workflows.plans.content.checks.finding_types import (
    GAPS_AFFECTING_TOTAL,
    PLAN_LEVEL_GAPS,
    ContentFinding,
    Gap,
)
from saanphaen.workflows.plans.content.checks.indicator_targets import latest_measurement, surpassed_targets
from saanphaen.workflows.plans.content.objects.kinds import (
    Activity,
    Body,
    Guideline,
    Indicator,
    Issue,
    Need,
    Project,
    ProjectSet,
    Section,
    Target,
)
from saanphaen.workflows.plans.content.objects.linked_goals import find_alignment_chapter
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Direction, Kind, Likeness, Place, Stage, Typed
from saanphaen.workflows.plans.content.projects.coordinates import format_coordinates, is_swapped
from saanphaen.workflows.plans.content.projects.served_provinces import provinces_served
from saanphaen.workflows.plans.content.similarity.across_plans import find_similar_offered_projects
from saanphaen.workflows.plans.content.similarity.similar_pairs import find_similar_pairs
from saanphaen.workflows.plans.references.trees import Trees
from saanphaen.workflows.plans.states import is_action_key

__all__ = [
    "GAPS_AFFECTING_TOTAL",
    "PLAN_LEVEL_GAPS",
    "REQUIRED_BRIEF_FIELDS",
    "ContentFinding",
    "Gap",
    "all_findings",
    "by_budget_impact",
    "classify_unparsed_text",
    "list_open_findings",
    "misplaced_guidelines",
    "uids_served_by",
]

REQUIRED_BRIEF_FIELDS: Final = ("reason", "objectives", "output", "outcome")


def by_budget_impact(finding: ContentFinding) -> tuple[bool, bool]:
    """Return a sort key that puts open duplicates first, then other findings that can change the total."""
    affects_total = finding.is_open and finding.bears_on_total
    return not affects_total, affects_total and finding.other is None


def list_open_findings(content: Content, trees: Trees | None = None) -> list[ContentFinding]:
    """Return the open findings."""
    return [finding for finding in all_findings(content, trees or Trees()) if finding.is_open]


def all_findings(
    content: Content,
    trees: Trees,
    *,
    project_gaps: Collection[Gap] = frozenset(Gap),
    project_uids: Collection[str] | None = None,
    stray_uids: Collection[str] = (),
    baselines: Collection[ContentFinding] = (),
    live: Collection[ContentFinding] = (),
) -> list[ContentFinding]:
    """Return all findings with their answers, in the order of their objects. Duplicates come last.

    For sets, projects and their parts, only the kinds in `project_gaps` are returned. If `project_uids` is given, the
    findings are complete only for those projects.

    The caller runs the checks that need the database. `stray_uids` are objects left over from provinces' offers to a
    cluster, `baselines` are findings about cited statistics, and `live` are further findings, such as those about
    charts that are generated from data.
    """
    served = set[str]().union(*content.map_projects(uids_served_by).values())
    project_sets = content.every(ProjectSet)
    non_project_uids = {item.uid for item in content.non_project_objects}
    findings = [
        *_check_non_project_objects(content, served),
        *(finding for item in project_sets for finding in _check_common_fields(content, item)),
    ]
    findings += [
        ContentFinding(Gap.SET_WITHOUT_PROJECT, project_set.uid)
        for project_set in project_sets
        if not content.parts(project_set.uid, Project)
    ]
    findings_by_project = content.map_projects(_check_project_and_parts)
    findings += chain.from_iterable(
        findings_by_project.values() if project_uids is None else (findings_by_project[uid] for uid in project_uids)
    )
    findings += [
        ContentFinding(Gap.GUIDELINE_OF_OTHER_ISSUE, uid, Kind.GUIDELINE, content.items[guideline].body.name)
        for uid, guidelines in content.map_projects(misplaced_guidelines).items()
        for guideline in guidelines
    ]
    findings += [ContentFinding(Gap.LEFT_OF_OFFER, uid, "name") for uid in stray_uids]
    findings += [*baselines, *live, *chapter_findings(content)]
    findings += [finding for item in content.aligned for finding in _check_alignments(item, trees)]
    for indicator in content.every(Indicator):
        findings += _check_indicator(content, indicator, is_served=indicator.uid in served)
    findings = [
        finding
        for finding in findings
        if finding.code in project_gaps or finding.uid in non_project_uids or finding.code in PLAN_LEVEL_GAPS
    ]
    if is_action_key(content.frame.plan):
        findings = [
            finding
            for finding in findings
            if finding.uid not in non_project_uids and _applies_to_action_plan(content, finding)
        ]
    findings.sort(key=lambda finding: content.index_by_uid[finding.uid])
    if Gap.DUPLICATE in project_gaps or Gap.ALIKE in project_gaps:
        findings += [finding for finding in _check_duplicates(content, project_uids) if finding.code in project_gaps]
    return mark_consequences(content, [_with_answer(content, finding) for finding in findings])


def _applies_to_action_plan(content: Content, finding: ContentFinding) -> bool:
    """Return whether a finding applies to an annual action plan.

    Its projects may run for several years, and cannot link to objects that the development plan lacks.
    """
    if finding.code is Gap.YEAR_OUTSIDE:
        return finding.field.startswith("money.")
    if finding.code is Gap.UNMATCHED and finding.field in (Kind.ISSUE, Kind.GUIDELINE, Kind.PROGRAMME):
        return any(item.body.kind == finding.field for item in content.non_project_objects)
    if finding.code is Gap.PROJECT_WITHOUT_GUIDELINE:
        return bool(content.every(Guideline))
    if finding.code is Gap.PROJECT_WITHOUT_INDICATOR:
        return any(isinstance(item.body, Indicator) for item in content.non_project_objects)
    return finding.code not in PLAN_LEVEL_GAPS


def _check_non_project_objects(content: Content, served: Collection[str]) -> Iterator[ContentFinding]:
    items = content.non_project_objects
    linked_uids = {link.uid for item in items if isinstance(item.body, Need | Issue) for link in item.body.links}
    if not content.every(Target):
        yield from (ContentFinding(Gap.PLAN_WITHOUT_TARGET, issue.uid) for issue in content.every(Issue)[:1])
    if not content.every(Issue):
        yield from (ContentFinding(Gap.PLAN_WITHOUT_ISSUE, target.uid) for target in content.every(Target)[:1])
    if not content.every(Target) and not content.every(Issue):
        yield from (ContentFinding(Gap.PLAN_ONLY_PROJECTS, project.uid) for project in content.every(Project)[:1])
    for item in items:
        yield from _check_common_fields(content, item)
        if isinstance(item.body, Need) and item.uid not in linked_uids and not _has_link_to(content, item, Kind.ISSUE):
            yield ContentFinding(Gap.NEED_WITHOUT_ISSUE, item.uid, "links")
        elif isinstance(item.body, Issue):
            yield from _check_issue(content, cast("Item[Issue]", item), has_incoming_link=item.uid in linked_uids)
        elif isinstance(item.body, Guideline) and item.uid not in served:
            yield ContentFinding(Gap.GUIDELINE_WITHOUT_PROJECT, item.uid)
        elif isinstance(item.body, Section) and not (
            item.body.is_written or content.parts(item.uid, Section) or item.uid == find_alignment_chapter(content)
        ):
            yield ContentFinding(Gap.EMPTY_CHAPTER, item.uid, "blocks")


def _check_project_and_parts(content: Content, project: Item[Project]) -> list[ContentFinding]:
    common_findings = [
        finding for item in content.subtree(project.uid) for finding in _check_common_fields(content, item)
    ]
    return [*common_findings, *_check_project(content, project), *_check_budget(content, project)]


def _check_common_fields(content: Content, item: Item[Body]) -> Iterator[ContentFinding]:
    body = item.body
    if not body.name.strip():
        yield ContentFinding(Gap.NO_NAME, item.uid, "name")
    yield from (
        ContentFinding(classify_unparsed_text(typed), item.uid, typed.field, typed.text)
        for typed in body.typed
        if not _awaits_figure(typed)
    )
    for link in body.links:
        # A project may state an indicator of its own as free text, such as "… 250 ราย".
        is_project_indicator = link.uid is None and link.kind is Kind.INDICATOR and isinstance(body, Project)
        if link.uid not in content.items and not is_project_indicator:
            yield ContentFinding(Gap.LINK_BROKEN if link.uid else Gap.UNMATCHED, item.uid, link.kind, link.typed)
    if isinstance(body, Project | Activity):
        yield from (
            ContentFinding(Gap.UNMATCHED, item.uid, "unit", party.name) for party in body.parties if party.unit is None
        )
    yield from (
        ContentFinding(Gap.UNMATCHED, item.uid, "place", place.text) for place in _places(body) if place.area is None
    )
    yield from (
        ContentFinding(Gap.POINT_SWAPPED, item.uid, "place", format_coordinates(place))
        for place in _places(body)
        if is_swapped(place)
    )
    for amount in body.money if isinstance(body, Activity) else ():
        if amount.stage is Stage.ASKED and 0 < amount.satang < MIN_PROJECT_SATANG:
            yield ContentFinding(
                Gap.SMALL_AMOUNT, item.uid, f"money.{amount.year}", format_fixed_baht(amount.satang, grouped=False)
            )


def classify_unparsed_text(typed: Typed) -> Gap:
    """Return the kind of finding for a text that could not be stored as a value."""
    is_money = typed.field.partition(".")[0] in {"money", "total"}
    return Gap.SMALL_AMOUNT if is_money and would_lose_digits(typed.text) else Gap.UNREADABLE


def _awaits_figure(typed: Typed) -> bool:
    """Return whether a text is valid, and is stored as typed only until its figure is entered."""
    is_year = typed.field == "baseline_year" and read_year(typed.text) is not None
    return is_year or typed.field in {"source", "expense"}


def _check_issue(content: Content, issue: Item[Issue], *, has_incoming_link: bool) -> Iterator[ContentFinding]:
    if not has_incoming_link and not _has_link_to(content, issue, Kind.NEED):
        yield ContentFinding(Gap.ISSUE_WITHOUT_NEED, issue.uid, "links")
    if not content.parts(issue.uid, Guideline):
        yield ContentFinding(Gap.ISSUE_WITHOUT_GUIDELINE, issue.uid)
    if not any(isinstance(part.body, Indicator) for part in content.subtree(issue.uid)):
        yield ContentFinding(Gap.ISSUE_WITHOUT_INDICATOR, issue.uid)
    if not issue.body.alignments:
        yield ContentFinding(Gap.ISSUE_NOT_ALIGNED, issue.uid, "alignments")


def _check_indicator(content: Content, indicator: Item[Indicator], *, is_served: bool) -> Iterator[ContentFinding]:
    """Yield an indicator's findings. A top-level indicator is checked only if a project serves it."""
    body = indicator.body
    parent = content.parent_of(indicator)
    target_years = {yearly.year for yearly in body.values if yearly.target is not None}
    if parent is None and not is_served:
        return
    yield from (
        ContentFinding(Gap.YEAR_OUTSIDE, indicator.uid, f"targets.{year}")
        for year in sorted(target_years - {*content.frame.years})
    )
    yield from _check_target_direction(indicator)
    if (surpassed := surpassed_targets(body)) and (measured := latest_measurement(body)):
        year, target = min(surpassed.items())
        yield ContentFinding(Gap.TARGET_SURPASSED, indicator.uid, f"targets.{year}", f"{measured[1]:,f} → {target:,f}")
    if parent is not None and isinstance(parent.body, Project | Activity):
        return
    if not is_served and parent is not None and isinstance(parent.body, Issue | Guideline):
        yield ContentFinding(Gap.INDICATOR_WITHOUT_PROJECT, indicator.uid)
    if body.baseline is None:
        yield ContentFinding(Gap.NO_BASELINE, indicator.uid, "baseline")
    if not body.source.strip():
        yield ContentFinding(Gap.NO_SOURCE, indicator.uid, "source")
    yield from (
        ContentFinding(Gap.NO_TARGET, indicator.uid, f"targets.{year}")
        for year in content.frame.years
        if year not in target_years
    )


def _check_target_direction(indicator: Item[Indicator]) -> Iterator[ContentFinding]:
    body = indicator.body
    targets = (
        sorted((yearly.year, yearly.target) for yearly in body.values if yearly.target is not None)
        if body.direction
        else []
    )
    for (_before, old), (year, new) in pairwise(targets):
        is_worse = new < old if body.direction is Direction.UP else new > old
        if is_worse:
            yield ContentFinding(Gap.TARGET_GOES_BACK, indicator.uid, f"targets.{year}", f"{old:,f} → {new:,f}")


def _check_project(content: Content, project: Item[Project]) -> Iterator[ContentFinding]:
    body = project.body
    uid = project.uid
    parts = [part.body for part in content.subtree(project.uid)]
    yield from _check_project_links(content, uid)
    if not content.parts(uid, Activity):
        yield ContentFinding(Gap.PROJECT_WITHOUT_ACTIVITY, uid)
    if empty_fields := [name for name in REQUIRED_BRIEF_FIELDS if not getattr(body, name).strip()]:
        yield ContentFinding(Gap.BRIEF_INCOMPLETE, uid, empty_fields[0], " ".join(empty_fields))
    project_and_activities = [part for part in parts if isinstance(part, Project | Activity)]
    if not any(part.parties for part in project_and_activities):
        yield ContentFinding(Gap.NO_OFFICE, uid, "unit")
    areas = [place.area for part in project_and_activities for place in part.places]
    if not areas:
        yield ContentFinding(Gap.NO_PLACE, uid, "place")
    if None not in areas and len(provinces_served(content, uid)) == 1:
        yield ContentFinding(Gap.ONE_PROVINCE, uid, "place")
    if body.first_year and body.last_year and body.first_year > body.last_year:
        yield ContentFinding(Gap.PERIOD_REVERSED, uid, "last_year")
    elif body.last_year and body.last_year not in content.frame.years:  # it may have begun in the previous plan
        yield ContentFinding(Gap.YEAR_OUTSIDE, uid, "last_year")


def _check_project_links(content: Content, uid: str) -> Iterator[ContentFinding]:
    kinds = {content.items[served_uid].body.kind for served_uid in content.map_projects(uids_served_by)[uid]}
    if kinds.isdisjoint((Kind.ISSUE, Kind.GUIDELINE)) and content.every(Issue):
        yield ContentFinding(Gap.PROJECT_WITHOUT_ISSUE, uid, Kind.ISSUE)
    if Kind.GUIDELINE not in kinds:
        yield ContentFinding(Gap.PROJECT_WITHOUT_GUIDELINE, uid, Kind.GUIDELINE)
    if Kind.INDICATOR not in kinds:
        yield ContentFinding(Gap.PROJECT_WITHOUT_INDICATOR, uid, Kind.INDICATOR)


def _check_budget(content: Content, project: Item[Project]) -> Iterator[ContentFinding]:
    money = content.money(project.uid)
    stated = project.body.stated_total
    total = sum(money.values())
    if not total:
        yield ContentFinding(Gap.NO_MONEY, project.uid, "total")
    if stated is not None and stated != total:
        yield ContentFinding(Gap.SUM_MISMATCH, project.uid, "total", difference=stated - total, computed=total)
    for year, amount in money.items():
        if amount and year not in content.frame.years:
            yield ContentFinding(Gap.YEAR_OUTSIDE, project.uid, f"money.{year}")


def _check_alignments(item: Item[Body], trees: Trees) -> Iterator[ContentFinding]:
    """Yield the findings about links to higher-level plans. Only applicable trees require a link."""
    for alignment in item.body.alignments:
        node = trees.nodes.get((alignment.tree, alignment.node))
        if node is not None and (node.dropped or node.is_reused(alignment.name)):
            yield ContentFinding(
                Gap.NODE_DROPPED, item.uid, "alignments", f"{alignment.node} {node.linked_name(alignment.name)}"
            )
        elif alignment.tree in trees.versions and (node is None or not node.selectable):
            yield ContentFinding(Gap.NODE_UNKNOWN, item.uid, "alignments", alignment.node)
    if isinstance(item.body, Issue) and (linked_trees := {alignment.tree for alignment in item.body.alignments}):
        for gap, national in ((Gap.ISSUE_NOT_REGIONAL, False), (Gap.ISSUE_NOT_NATIONAL, True)):
            if (applicable_trees := trees.of_level(national=national)) and linked_trees.isdisjoint(applicable_trees):
                yield ContentFinding(gap, item.uid, "alignments")


def _check_duplicates(content: Content, project_uids: Collection[str] | None) -> Iterator[ContentFinding]:
    paired = set()
    for pair in find_similar_pairs(content, project_uids):
        paired.add(pair.later.uid)
        code = Gap.DUPLICATE if pair.likely_relation is Likeness.SAME else Gap.ALIKE
        yield ContentFinding(
            code, pair.later.uid, "name", pair.first.body.name, other=pair.first.uid, likely=pair.likely_relation
        )
    for duplicate, first in find_similar_offered_projects(content, project_uids):
        if duplicate.uid not in paired:
            yield ContentFinding(Gap.ALIKE, duplicate.uid, "name", first.body.name, other=first.uid)


def _with_answer(content: Content, finding: ContentFinding) -> ContentFinding:
    """Return a finding with its latest answer. For a pair, either project may hold the answer."""
    stored_answers = content.items[finding.uid].body.answers
    if finding.other is None:
        matches = [
            answer
            for answer in stored_answers
            if (answer.code, answer.field, answer.about) == (finding.code, finding.field, finding.about)
        ]
    else:
        matches = [answer for answer in stored_answers if answer.about == finding.other]
        matches += [answer for answer in content.items[finding.other].body.answers if answer.about == finding.uid]
    return replace(finding, answer=matches[-1]) if matches else finding


def uids_served_by(content: Content, project: Item[Project]) -> set[str]:
    """Return the IDs of the objects that a project, its set or its parts link to.

    A link to an indicator also counts for that indicator's parent.
    """
    items = content.with_parts_and_set(project)
    linked = [target for item in items for link in item.body.links if (target := content.linked(link))]
    indicator_parents = {
        target.parent for target in linked if isinstance(target.body, Indicator) and target.parent is not None
    }
    return {target.uid for target in linked} | indicator_parents


def misplaced_guidelines(content: Content, project: Item[Body]) -> list[str]:
    """Return the ids of a project's guidelines that belong to none of the issues that it or its set names."""
    links = (link for item in content.with_parts_and_set(project) for link in item.body.links)
    issues = {link.uid for link in links if link.kind is Kind.ISSUE and link.uid in content.items}
    linked = map(content.linked, project.body.links if issues else ())
    return [
        target.uid for target in linked if target and isinstance(target.body, Guideline) and target.parent not in issues
    ]


def _has_link_to(content: Content, item: Item[Body], kind: Kind) -> bool:
    return any(link.kind is kind and link.uid in content.items for link in item.body.links)


def _places(body: Body) -> tuple[Place, ...]:
    if isinstance(body, Need | Indicator):
        return (body.place,) if body.place is not None else ()
    return body.places if isinstance(body, Project | Activity) else ()
