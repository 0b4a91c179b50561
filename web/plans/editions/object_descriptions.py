"""Describes a plan's content objects as labelled facts and figures.

A content object (`Item`) is one part of a plan, such as a chapter, indicator or project, and has its fields in `body`.
A fact is a label with a text, and figures are values by year. A satang is a hundredth of a baht.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from flask import g, has_request_context
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.text.annual_requests import request_facts
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import number, short_date
from saanphaen.web.core.text.funders import FUNDER_LABELS
from saanphaen.web.core.text.plan_content import KINDS, SCHEMES, field_title
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.editions.baselines import baseline_period
from saanphaen.web.plans.editions.block_labels import readable_lines
from saanphaen.workflows.core.money import format_baht, to_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.plans.content.annual.requests import request_of
from saanphaen.workflows.plans.content.objects.annual_values import Evidence
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label, without_number
from saanphaen.workflows.plans.content.objects.kinds import (
    Activity,
    AnnualBasis,
    Body,
    Indicator,
    Issue,
    Need,
    Project,
    ProjectSet,
    Section,
    Target,
)
from saanphaen.workflows.plans.content.objects.tree import Content, Item, ObjectOrigin
from saanphaen.workflows.plans.content.objects.values import (
    Block,
    Direction,
    Horizon,
    NeedSource,
    Part,
    Party,
    Place,
    Stage,
)
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from saanphaen.workflows.plans.content.projects.served_provinces import provinces_in, provinces_served
from saanphaen.workflows.plans.references.shipped import shipped_trees
from saanphaen.workflows.plans.schedule.cycles import find_cycle

_Fact = tuple[str | LazyString, str]

VALUE_LABELS: Final[Mapping[str | None, LazyString]] = {
    Horizon.TWENTY_YEARS: _l("Twenty years"),
    Horizon.FIVE_YEARS: _l("Five years"),
    Direction.UP: _l("The higher, the better"),
    Direction.DOWN: _l("The lower, the better"),
    NeedSource.VILLAGE: _l("Village plan"),
    NeedSource.SURVEY: _l("Survey of needs"),
    NeedSource.AGENCY: _l("An agency's reply"),
    NeedSource.OPINION: _l("Opinion at a consultation"),
}
_STAGES: Final[Mapping[Stage, LazyString]] = {
    Stage.ASKED: _l("Budget requested (baht)"),
    Stage.SUPPORTED: _l("Budget recommended (baht)"),
    Stage.BILL: _l("Amount in the budget bill (baht)"),
    Stage.ACT: _l("Amount in the budget act (baht)"),
    Stage.ALLOTTED: _l("Budget allocated (baht)"),
    Stage.SPENT: _l("Budget spent (baht)"),
}


@dataclass(frozen=True, slots=True)
class ObjectDescription:
    """A content object prepared for display."""

    uid: str
    kind: str
    name: str
    parent_name: str  # the parent's name; empty for a top-level object
    satang: int | None  # the budget of a project or project set
    unreadable_amount_count: int  # unreadable amounts, which `satang` omits
    facts: Sequence[_Fact]
    figures: Sequence[tuple[str, Sequence[tuple[str, str]]]]  # a heading with its values by year
    blocks: Sequence[Block]
    parts: Sequence[ObjectDescription]  # a project's activities and indicators
    unit: str = ""  # the plan's unit
    indicator: Indicator | None = None
    book: Content | None = None  # the content across which a chapter's tables and figures are numbered
    evidence: Sequence[Evidence] = ()


def mark_unmatched(name: str) -> str:
    """Label a free-text name that matches no object in the plan."""
    return str(_("%(name)s (unmatched name)", name=name))


def name_of(content_object: Item[Body], content: Content | None = None) -> str:
    """Return an item's name, or else its kind. An issue has its number only if the plan's `content` is given."""
    name = content_object.body.display_name
    if isinstance(content_object.body, Issue):
        name = item_label(content, content_object) if content else without_number(name)
    return name.strip() or str(KINDS[content_object.body.kind])


def describe_object_origin(origin: ObjectOrigin) -> str:
    """Describe the plan and edition from which an object was copied."""
    cycle, _slash, unit = origin.plan.partition("/")
    if origin.offer and province_of(unit) != unit:
        return _joined(_("Proposals from offices"), _cycle_name(cycle))
    source = _("offer to the cluster") if origin.offer else _("Edition %(number)s", number=origin.edition)
    return _joined(area_name(unit), _cycle_name(cycle), source)


def _cycle_name(code: str) -> str:
    """Return a cycle's name, cached for the request. Outside a request, as in CLI commands, return its code."""
    if not has_request_context():
        return code
    names: dict[str, str] = g.setdefault("cycle_names", {})
    if code not in names:
        with current_or_new_reading() as read:
            cycle = find_cycle(read.session, code)
            names[code] = cycle.name if cycle is not None else code
    return names[code]


def describe_provinces(areas: Iterable[str]) -> str:
    """Return the provinces in which some areas lie."""
    return _joined(*map(area_name, provinces_in(areas)))


def describe_object(content: Content, content_object: Item[Body], *, with_parts: bool = True) -> ObjectDescription:
    """Describe an object fully. A project's description includes its activities and indicators."""
    body = content_object.body
    parent = content.parent_of(content_object)
    parts = content.subtree(content_object.uid)[1:] if with_parts and isinstance(body, Project) else ()
    return ObjectDescription(
        uid=content_object.uid,
        kind=str(KINDS[body.kind]),
        name=name_of(content_object, content),
        parent_name=name_of(parent, content) if parent is not None else "",
        satang=sum(content.money(content_object.uid).values()) if isinstance(body, Project | ProjectSet) else None,
        unreadable_amount_count=unread_amounts(content, content_object.uid)
        if isinstance(body, Project | ProjectSet)
        else 0,
        facts=[
            (title, text)
            for title, text in (*_kind_specific_facts(body), *_common_facts(content, content_object))
            if text
        ],
        figures=[
            (title, [(year_label(year), text) for year, (_value, text) in years.items()])
            for title, years in yearly_figures(body)
            if years
        ],
        blocks=body.blocks if isinstance(body, Section) else (),
        parts=[describe_object(content, part) for part in parts],
        unit=content.frame.unit,
        book=content,
        evidence=request_of(body).evidence if isinstance(body, Project) else (),
        indicator=body if isinstance(body, Indicator) else None,
    )


def describe_as_lines(content: Content, body: Body) -> list[str]:
    """Describe an object as plain text, with one line for each fact or paragraph."""
    content_object = Item(uid="", body=body)
    linked = filter(None, map(content.linked, body.links))
    facts = [
        (_("Name"), body.name),
        *_kind_specific_facts(body),
        *_common_facts(Content(content.frame, [content_object, *linked]), content_object),
    ]
    for title, years in yearly_figures(body):
        facts += [(f"{title} {year_label(year)}", figure) for year, (_value, figure) in years.items()]
    if isinstance(body, Project) and (order := request_of(body).order):
        facts.append((_("Sort key in the ranking"), str(order)))
    facts += [(_("dismissed"), answer.reason or "✓") for answer in body.answers]
    blocks = body.blocks if isinstance(body, Section) else ()
    return [
        *(f"{title}: {text}" for title, text in facts if text),
        *(line for block in blocks for line in readable_lines(block)),
    ]


def _kind_specific_facts(body: Body) -> Iterator[_Fact]:
    match body:
        case Need():
            yield _("Area concerned"), _places([body.place])
            yield _("Urgency ranking"), "" if body.urgency is None else str(body.urgency)
            yield _("Who can act on it"), body.who_can_act
            yield _("Where it was raised"), str(VALUE_LABELS.get(body.source, ""))
        case Target():
            yield _("Time frame"), str(VALUE_LABELS[body.horizon])
        case Issue():
            yield _("Objectives"), body.objectives
        case Indicator():
            yield from _indicator_facts(body)
        case Project():
            yield from _project_facts(body)
            yield from request_facts(body.request) if body.request else ()
        case AnnualBasis():
            source = ObjectOrigin(plan=body.source_plan, edition=body.source_edition or 0, uid="")
            yield _("Based on"), describe_object_origin(source) if source.plan else ""
            yield _("Envelope (baht)"), format_baht(body.envelope)
    if isinstance(body, Project | Activity):
        yield _("Project location"), _places(body.places)
        yield _("Office in charge"), _offices(party for party in body.parties if party.part is Part.LEADS)
        yield _("Participating offices"), _offices(party for party in body.parties if party.part is not Part.LEADS)


def _indicator_facts(body: Indicator) -> Iterator[_Fact]:
    yield _("Unit of measure"), body.unit
    yield _("Area concerned"), _places([body.place])
    yield _("Desired direction"), str(VALUE_LABELS.get(body.direction, ""))
    yield _("How it is computed"), body.formula
    yield _("Source of the data"), body.source
    yield _("Office in charge"), _offices([body.owner] if body.owner else [])
    if (base := body.baseline) is not None:
        cited = base.citation
        yield _("Baseline"), f"{_figure(base.value, provisional=base.provisional)} ({baseline_period(base)})"
        yield _("Source of the baseline"), cited.source if cited and cited.source != body.source else ""
    if body.measure:
        version = _("value version %(number)s", number=body.citation.version) if body.citation else ""
        yield _("Measure in the data catalogue"), _joined(body.measure.name, version)


def _project_facts(body: Project) -> Iterator[_Fact]:
    yield _("Total stated in the list (baht)"), format_baht(body.stated_total)
    yield _("Funder"), str(FUNDER_LABELS[body.funder]) if body.funder else ""
    yield _("Rationale"), body.reason
    yield _("Objectives"), body.objectives
    yield _("Outputs"), body.output
    yield _("Expected outcomes"), body.outcome
    yield _("Target group"), body.target_group
    years = dict.fromkeys(year_label(year) if year else "…" for year in (body.first_year, body.last_year))
    yield _("Time frame"), " – ".join(years) if body.first_year or body.last_year else ""


def _common_facts(content: Content, content_object: Item[Body]) -> Iterator[_Fact]:
    body = content_object.body
    parent = content.parent_of(content_object)
    if isinstance(body, Project):
        yield _("Provinces that it serves"), describe_provinces(provinces_served(content, content_object.uid))
    parent_origin = parent.derived_from.plan if parent is not None and parent.derived_from is not None else None
    if content_object.derived_from is not None and content_object.derived_from.plan != parent_origin:
        yield _("Copied from"), describe_object_origin(content_object.derived_from)
    for link in body.links:
        linked = content.linked(link)
        yield KINDS[link.kind], _joined(name_of(linked) if linked is not None else link.typed, link.reason)
    for alignment in body.alignments:
        tree = shipped_trees().get(alignment.tree)
        node = tree.nodes.get(alignment.node) if tree else None
        goal_names = alignment.tree, f"{alignment.node} {alignment.name}".strip()
        if tree and node and alignment.name in {"", node.name}:
            goal_names = tree.version.title, f"{node.code} {node.name}"
        yield _("Alignment with higher-level plans"), _joined(*goal_names, alignment.judgement, alignment.reason)
    for code in body.codes:
        since = _("since %(date)s", date=short_date(code.since)) if code.since else ""
        yield _("Code"), _joined(SCHEMES.get(code.scheme, code.scheme), code.value, since)
    yield from (
        (_("%(field)s, as typed", field=field_title(typed_value.field)), typed_value.text) for typed_value in body.typed
    )


def yearly_figures(body: Body) -> Iterator[tuple[str, Mapping[int, tuple[Decimal, str]]]]:
    """Yield each heading with the object's figures by year, as a number and as text. Money is in baht."""
    if isinstance(body, Indicator):
        targets = [(yearly.year, yearly.target) for yearly in body.values if yearly.target is not None]
        yield _("Target values"), {year: (value, _figure(value)) for year, value in targets}
        actuals = [
            (yearly.year, yearly.actual, yearly.provisional) for yearly in body.values if yearly.actual is not None
        ]
        yield (
            _("Actual values"),
            {year: (value, _figure(value, provisional=is_provisional)) for year, value, is_provisional in actuals},
        )
    if isinstance(body, Activity):
        sums: defaultdict[str, Counter[int]] = defaultdict(Counter)
        for amount in body.money:
            funder = str(FUNDER_LABELS[amount.funder]) if amount.funder else ""
            sums[_joined(str(_STAGES[amount.stage]), amount.source, funder, amount.expense)][amount.year] += (
                amount.satang
            )
        for title, by_year in sums.items():
            yield title, {year: (to_baht(satang), format_baht(satang)) for year, satang in sorted(by_year.items())}


def _figure(value: Decimal, *, provisional: bool = False) -> str:
    return _("%(value)s (preliminary)", value=number(value)) if provisional else number(value)


def _places(places: Iterable[Place | None]) -> str:
    return "\n".join(place.text or thai_area_name(place.area or "") for place in places if place is not None)


def _offices(parties: Iterable[Party]) -> str:
    return "\n".join(party.name or party.unit or "" for party in parties)


def _joined(*texts: str) -> str:
    return " · ".join(filter(None, texts))
