"""What lacks or does not fit in the content of a plan: the chain in both directions, sums, years, baselines, doubles.

The chain: need → issue → guideline → indicator → project → activity, and issue → the levels above the plan.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import chain, pairwise
from typing import Final, cast

from workflows.core.money import format_fixed_baht
from workflows.imports.readers.values.amounts import SMALL, would_be_cut
from workflows.imports.readers.values.years import read_year
from workflows.plans.content.checks.causes import mark_consequences
from workflows.plans.content.checks.chapter_findings import chapter_findings
from workflows.plans.content.checks.finding_types import OF_THE_PLAN, ON_THE_TOTAL, Finding, Gap
from workflows.plans.content.checks.indicator_targets import latest_measurement, surpassed_targets
from workflows.plans.content.objects.kinds import (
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
)  # fmt: skip
from workflows.plans.content.objects.linked_goals import links_chapter
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Direction, Kind, Likeness, Place, Stage, Typed
from workflows.plans.content.projects.coordinates import is_swapped, point_words
from workflows.plans.content.projects.served_provinces import provinces_served
from workflows.plans.content.similarity.across_plans import like_taken
from workflows.plans.content.similarity.similar_pairs import pairs_in
from workflows.plans.references.trees import Trees
from workflows.plans.states import is_action_key

__all__ = [
    "OF_A_BRIEF",
    "OF_THE_PLAN",
    "ON_THE_TOTAL",
    "Finding",
    "Gap",
    "all_findings",
    "by_weight",
    "findings_of",
    "gap_of",
    "misplaced_guidelines",
    "served_by",
]

OF_A_BRIEF: Final = ("reason", "objectives", "output", "outcome")


def by_weight(finding: Finding) -> tuple[bool, bool]:
    """Return what sorts open doubles first, then all else that can still change the total."""
    weighs = finding.is_open and finding.bears_on_total
    return not weighs, weighs and finding.other is None


def findings_of(content: Content, trees: Trees | None = None) -> list[Finding]:
    """Return the open findings."""
    return [one for one in all_findings(content, trees or Trees()) if one.is_open]


def all_findings(
    content: Content, trees: Trees, *, of_projects: Collection[Gap] = frozenset(Gap),
    among: Collection[str] | None = None, strays: Collection[str] = (), baselines: Collection[Finding] = (),
    live: Collection[Finding] = (),
) -> list[Finding]:  # fmt: skip
    """Return all findings with their answers, object by object; doubles come last.

    Of sets, projects and their parts, only the kinds `of_projects` are returned; with `among`, they are complete
    only for these projects. `strays` are what `offers.merged.strays_in` has found, and `baselines` come from
    `checks.cited_baselines.baseline_findings`.
    """
    served = set[str]().union(*content.of_projects(served_by).values())
    sets, beside = content.every(ProjectSet), {one.uid for one in content.beside_projects}
    found = [*_beside_projects(content, served), *(one for item in sets for one in _of_any(content, item))]
    found += [Finding(Gap.SET_WITHOUT_PROJECT, one.uid) for one in sets if not content.parts(one.uid, Project)]
    own = content.of_projects(_in_project)
    found += chain.from_iterable(own.values() if among is None else (own[uid] for uid in among))
    found += [
        Finding(Gap.GUIDELINE_OF_OTHER_ISSUE, uid, Kind.GUIDELINE, content.items[guideline].body.name)
        for uid, guidelines in content.of_projects(misplaced_guidelines).items()
        for guideline in guidelines
    ]
    found += [Finding(Gap.LEFT_OF_OFFER, uid, "name") for uid in strays]
    found += [*baselines, *live, *chapter_findings(content)]
    found += [one for item in content.aligned for one in _above(item, trees)]
    for indicator in content.every(Indicator):
        found += _of_indicator(content, indicator, is_served=indicator.uid in served)
    found = [one for one in found if one.code in of_projects or one.uid in beside or one.code in OF_THE_PLAN]
    if is_action_key(content.frame.plan):
        found = [one for one in found if one.uid not in beside and _concerns_one_year(content, one)]
    found.sort(key=lambda one: content.places[one.uid])
    if Gap.DUPLICATE in of_projects or Gap.ALIKE in of_projects:
        found += [one for one in _doubles(content, among) if one.code in of_projects]
    return mark_consequences(content, [_answered(content, one) for one in found])


def _concerns_one_year(content: Content, finding: Finding) -> bool:
    """An action plan's project may run for several years, and cannot link to what its development plan lacks."""
    if finding.code is Gap.YEAR_OUTSIDE:
        return finding.field.startswith("money.")
    if finding.code is Gap.UNMATCHED and finding.field in (Kind.ISSUE, Kind.GUIDELINE, Kind.PROGRAMME):
        return any(one.body.kind == finding.field for one in content.beside_projects)
    if finding.code is Gap.PROJECT_WITHOUT_GUIDELINE:
        return bool(content.every(Guideline))
    if finding.code is Gap.PROJECT_WITHOUT_INDICATOR:
        return any(isinstance(one.body, Indicator) for one in content.beside_projects)
    return finding.code not in OF_THE_PLAN


def _beside_projects(content: Content, served: Collection[str]) -> Iterator[Finding]:
    items = content.beside_projects
    joined = {link.uid for one in items if isinstance(one.body, Need | Issue) for link in one.body.links}
    if not content.every(Target):
        yield from (Finding(Gap.PLAN_WITHOUT_TARGET, one.uid) for one in content.every(Issue)[:1])
    if not content.every(Issue):
        yield from (Finding(Gap.PLAN_WITHOUT_ISSUE, one.uid) for one in content.every(Target)[:1])
    if not content.every(Target) and not content.every(Issue):
        yield from (Finding(Gap.PLAN_ONLY_PROJECTS, one.uid) for one in content.every(Project)[:1])
    for item in items:
        yield from _of_any(content, item)
        if isinstance(item.body, Need) and item.uid not in joined and not _links(content, item, Kind.ISSUE):
            yield Finding(Gap.NEED_WITHOUT_ISSUE, item.uid, "links")
        elif isinstance(item.body, Issue):
            yield from _of_issue(content, cast("Item[Issue]", item), is_wanted=item.uid in joined)
        elif isinstance(item.body, Guideline) and item.uid not in served:
            yield Finding(Gap.GUIDELINE_WITHOUT_PROJECT, item.uid)
        elif isinstance(item.body, Section) and not (
            item.body.is_written or content.parts(item.uid, Section) or item.uid == links_chapter(content)
        ):
            yield Finding(Gap.EMPTY_CHAPTER, item.uid, "blocks")


def _in_project(content: Content, project: Item[Project]) -> list[Finding]:
    own = [one for item in content.within(project.uid) for one in _of_any(content, item)]
    return [*own, *_of_project(content, project), *_of_money(content, project)]


def _of_any(content: Content, item: Item[Body]) -> Iterator[Finding]:
    body = item.body
    if not body.name.strip():
        yield Finding(Gap.NO_NAME, item.uid, "name")
    yield from (Finding(gap_of(one), item.uid, one.field, one.text) for one in body.typed if not _waits(one))
    for link in body.links:
        is_own = link.uid is None and link.kind is Kind.INDICATOR and isinstance(body, Project)  # "… 250 ราย"
        if link.uid not in content.items and not is_own:
            yield Finding(Gap.LINK_BROKEN if link.uid else Gap.UNMATCHED, item.uid, link.kind, link.typed)
    if isinstance(body, Project | Activity):
        yield from (Finding(Gap.UNMATCHED, item.uid, "unit", one.name) for one in body.parties if one.unit is None)
    yield from (Finding(Gap.UNMATCHED, item.uid, "place", one.text) for one in _places(body) if one.area is None)
    yield from (
        Finding(Gap.POINT_SWAPPED, item.uid, "place", point_words(at)) for at in _places(body) if is_swapped(at)
    )
    for amount in body.money if isinstance(body, Activity) else ():
        if amount.stage is Stage.ASKED and 0 < amount.satang < SMALL:
            yield Finding(
                Gap.SMALL_AMOUNT, item.uid, f"money.{amount.year}", format_fixed_baht(amount.satang, grouped=False)
            )


def gap_of(typed: Typed) -> Gap:
    """Return why a text is kept as typed."""
    is_money = typed.field.partition(".")[0] in {"money", "total"}
    return Gap.SMALL_AMOUNT if is_money and would_be_cut(typed.text) else Gap.UNREADABLE


def _waits(typed: Typed) -> bool:
    """Tell whether a text was read, and only waits for the figure to which it belongs."""
    is_year = typed.field == "baseline_year" and read_year(typed.text) is not None
    return is_year or typed.field in {"source", "expense"}


def _of_issue(content: Content, issue: Item[Issue], *, is_wanted: bool) -> Iterator[Finding]:
    if not is_wanted and not _links(content, issue, Kind.NEED):
        yield Finding(Gap.ISSUE_WITHOUT_NEED, issue.uid, "links")
    if not content.parts(issue.uid, Guideline):
        yield Finding(Gap.ISSUE_WITHOUT_GUIDELINE, issue.uid)
    if not any(isinstance(one.body, Indicator) for one in content.within(issue.uid)):
        yield Finding(Gap.ISSUE_WITHOUT_INDICATOR, issue.uid)
    if not issue.body.alignments:
        yield Finding(Gap.ISSUE_NOT_ALIGNED, issue.uid, "alignments")


def _of_indicator(content: Content, indicator: Item[Indicator], *, is_served: bool) -> Iterator[Finding]:
    """Data for development are asked for nothing, unless a project serves them."""
    body, above = indicator.body, content.above(indicator)
    targets = {one.year for one in body.values if one.target is not None}
    if above is None and not is_served:
        return
    yield from (
        Finding(Gap.YEAR_OUTSIDE, indicator.uid, f"targets.{y}") for y in sorted(targets - {*content.frame.years})
    )
    yield from _going_back(indicator)
    if (surpassed := surpassed_targets(body)) and (measured := latest_measurement(body)):
        year, target = min(surpassed.items())
        yield Finding(Gap.TARGET_SURPASSED, indicator.uid, f"targets.{year}", f"{measured[1]:,f} → {target:,f}")
    if above is not None and isinstance(above.body, Project | Activity):
        return
    if not is_served and above is not None and isinstance(above.body, Issue | Guideline):
        yield Finding(Gap.INDICATOR_WITHOUT_PROJECT, indicator.uid)
    if body.baseline is None:
        yield Finding(Gap.NO_BASELINE, indicator.uid, "baseline")
    if not body.source.strip():
        yield Finding(Gap.NO_SOURCE, indicator.uid, "source")
    yield from (Finding(Gap.NO_TARGET, indicator.uid, f"targets.{y}") for y in content.frame.years if y not in targets)


def _going_back(indicator: Item[Indicator]) -> Iterator[Finding]:
    body = indicator.body
    aims = sorted((one.year, one.target) for one in body.values if one.target is not None) if body.direction else []
    for (_before, old), (year, new) in pairwise(aims):
        if new < old if body.direction is Direction.UP else new > old:
            yield Finding(Gap.TARGET_GOES_BACK, indicator.uid, f"targets.{year}", f"{old:,f} → {new:,f}")


def _of_project(content: Content, project: Item[Project]) -> Iterator[Finding]:
    body, uid, parts = project.body, project.uid, [one.body for one in content.within(project.uid)]
    yield from _of_serving(content, uid)
    if not content.parts(uid, Activity):
        yield Finding(Gap.PROJECT_WITHOUT_ACTIVITY, uid)
    if empty := [name for name in OF_A_BRIEF if not getattr(body, name).strip()]:
        yield Finding(Gap.BRIEF_INCOMPLETE, uid, empty[0], " ".join(empty))
    working = [one for one in parts if isinstance(one, Project | Activity)]
    if not any(one.parties for one in working):
        yield Finding(Gap.NO_OFFICE, uid, "unit")
    areas = [place.area for one in working for place in one.places]
    if not areas:
        yield Finding(Gap.NO_PLACE, uid, "place")
    if None not in areas and len(provinces_served(content, uid)) == 1:
        yield Finding(Gap.ONE_PROVINCE, uid, "place")
    if body.first_year and body.last_year and body.first_year > body.last_year:
        yield Finding(Gap.PERIOD_REVERSED, uid, "last_year")
    elif body.last_year and body.last_year not in content.frame.years:  # it may have begun under the plan before
        yield Finding(Gap.YEAR_OUTSIDE, uid, "last_year")


def _of_serving(content: Content, uid: str) -> Iterator[Finding]:
    kinds = {content.items[one].body.kind for one in content.of_projects(served_by)[uid]}
    if kinds.isdisjoint((Kind.ISSUE, Kind.GUIDELINE)) and content.every(Issue):
        yield Finding(Gap.PROJECT_WITHOUT_ISSUE, uid, Kind.ISSUE)
    if Kind.GUIDELINE not in kinds:
        yield Finding(Gap.PROJECT_WITHOUT_GUIDELINE, uid, Kind.GUIDELINE)
    if Kind.INDICATOR not in kinds:
        yield Finding(Gap.PROJECT_WITHOUT_INDICATOR, uid, Kind.INDICATOR)


def _of_money(content: Content, project: Item[Project]) -> Iterator[Finding]:
    money, stated = content.money(project.uid), project.body.stated_total
    total = sum(money.values())
    if not total:
        yield Finding(Gap.NO_MONEY, project.uid, "total")
    if stated is not None and stated != total:
        yield Finding(Gap.SUM_MISMATCH, project.uid, "total", difference=stated - total, computed=total)
    for year, amount in money.items():
        if amount and year not in content.frame.years:
            yield Finding(Gap.YEAR_OUTSIDE, project.uid, f"money.{year}")


def _above(item: Item[Body], trees: Trees) -> Iterator[Finding]:
    """Yield what is wrong with the way up; only trees that hold are asked for."""
    for one in item.body.alignments:
        known = trees.nodes.get((one.tree, one.node))
        if known is not None and (known.dropped or known.is_reused(one.name)):
            yield Finding(Gap.NODE_DROPPED, item.uid, "alignments", f"{one.node} {known.linked_name(one.name)}")
        elif one.tree in trees.versions and (known is None or not known.selectable):
            yield Finding(Gap.NODE_UNKNOWN, item.uid, "alignments", one.node)
    if isinstance(item.body, Issue) and (named := {one.tree for one in item.body.alignments}):
        for gap, national in ((Gap.ISSUE_NOT_REGIONAL, False), (Gap.ISSUE_NOT_NATIONAL, True)):
            if (held := trees.of_level(national=national)) and named.isdisjoint(held):
                yield Finding(gap, item.uid, "alignments")


def _doubles(content: Content, among: Collection[str] | None) -> Iterator[Finding]:
    paired = set()
    for pair in pairs_in(content, among):
        paired.add(pair.again.uid)
        code = Gap.DUPLICATE if pair.likely is Likeness.SAME else Gap.ALIKE
        yield Finding(code, pair.again.uid, "name", pair.first.body.name, other=pair.first.uid, likely=pair.likely)
    for again, first in like_taken(content, among):
        if again.uid not in paired:
            yield Finding(Gap.ALIKE, again.uid, "name", first.body.name, other=first.uid)


def _answered(content: Content, finding: Finding) -> Finding:
    """Return a finding with what was said to it; of a pair that holds whichever of the two comes first."""
    own = content.items[finding.uid].body.answers
    if finding.other is None:
        said = [one for one in own if (one.code, one.field, one.about) == (finding.code, finding.field, finding.about)]
    else:
        said = [one for one in own if one.about == finding.other]
        said += [one for one in content.items[finding.other].body.answers if one.about == finding.uid]
    return replace(finding, answer=said[-1]) if said else finding


def served_by(content: Content, project: Item[Project]) -> set[str]:
    """Return what a project serves: by its links and those of its set and parts; with an indicator, its parent."""
    items = content.around(project)
    linked = [one for item in items for link in item.body.links if (one := content.linked(link))]
    measured = {one.parent for one in linked if isinstance(one.body, Indicator) and one.parent is not None}
    return {one.uid for one in linked} | measured


def misplaced_guidelines(content: Content, project: Item[Body]) -> list[str]:
    """Return the ids of a project's guidelines that belong to none of the issues that it or its set names."""
    links = (link for item in content.around(project) for link in item.body.links)
    issues = {link.uid for link in links if link.kind is Kind.ISSUE and link.uid in content.items}
    linked = map(content.linked, project.body.links if issues else ())
    return [one.uid for one in linked if one and isinstance(one.body, Guideline) and one.parent not in issues]


def _links(content: Content, item: Item[Body], kind: Kind) -> bool:
    return any(link.kind is kind and link.uid in content.items for link in item.body.links)


def _places(body: Body) -> tuple[Place, ...]:
    if isinstance(body, Need | Indicator):
        return (body.place,) if body.place is not None else ()
    return body.places if isinstance(body, Project | Activity) else ()
