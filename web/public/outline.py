"""Turns a submitted edition of a plan into the outline that the public reads.

The outline has topics, with an entry for each object (such as a project or an indicator) and each paragraph. An issue
is a development theme that groups projects.

Only the fields that this module names are published. Authors, open corrections and answers to findings never are.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Final
from weakref import WeakKeyDictionary

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.web.core.display.richtext import BlockView, block_name, block_views, book_numbers
from saanphaen.web.core.text.formatting import number
from saanphaen.web.core.text.years import reader_year
from saanphaen.web.plans.editions.baselines import baseline_period
from saanphaen.web.public.labels import format_public_amount
from saanphaen.web.public.search_words import searchable, spellings, without_tones
from saanphaen.workflows.core.personal_data.masking import PUBLIC_OUTPUT
from saanphaen.workflows.core.places.area_names import DISTRICT
from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS
from saanphaen.workflows.core.richtext.walk import run_text
from saanphaen.workflows.core.richtext.word_diff import split_into_tokens
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.participation.opinions.public_queries import format_places
from saanphaen.workflows.plans.content.checks.alignment import load_reference_trees
from saanphaen.workflows.plans.content.diff.block_text import block_lines
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import (
    Activity,
    Body,
    Indicator,
    Issue,
    Need,
    Project,
    ProjectSet,
    Section,
    Target,
)
from saanphaen.workflows.plans.content.objects.linked_goals import linked_items
from saanphaen.workflows.plans.content.objects.name_matching import is_link_target
from saanphaen.workflows.plans.content.objects.project_issues import issue_ids_of
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Horizon, Kind
from saanphaen.workflows.plans.documents.rendering import layout
from saanphaen.workflows.plans.documents.rendering.style import shipped_layout
from saanphaen.workflows.plans.references.names import ReferenceNames

# Pairs of a label and a text.
Facts = tuple[tuple[str, str], ...]
_MAX_FUZZY_SEARCH_LENGTH: Final = 100


@dataclass(frozen=True, slots=True)
class OutlineEntry:
    """An object or a block of a chapter. Lists show its `brief` facts, and its own page adds the `details`."""

    uid: str
    kind: Kind
    text: str
    # the position of the block in its chapter
    passage: int | None = None
    brief: Facts = ()
    details: Facts = ()
    # the budget, in hundredths of a baht
    satang: int = 0
    districts: frozenset[str] = frozenset()
    undivided: int = 0  # a total without years, which no sum of the plan includes
    view: BlockView | None = None
    full_text: str = ""  # of a block, with its cells and footnotes

    @property
    def all_text(self) -> str:
        """All the text of the entry, including its facts."""
        return " ".join([self.full_text or self.text, *(text for _name, text in (*self.brief, *self.details))])


@dataclass(frozen=True, slots=True)
class OutlineTopic:
    """A section of the outline that a reader can open from the table of contents."""

    key: str
    name: str
    entries: list[OutlineEntry] = field(default_factory=list)
    hint: str = ""


class PublicPlanOutline:
    """The entries of a plan by object and by topic."""

    def __init__(self, content: Content, references: ReferenceNames) -> None:
        self._entries_by_uid = {uid: list(_entries(content, item)) for uid, item in content.items.items()}
        self.numbers = book_numbers(content)
        self._search_index: list[tuple[str, OutlineEntry]] = []
        self.projects = self.entries(content.every(Project))
        self.satang = sum(project.satang for project in self.projects)
        self.issues = list(self._issues(content))
        roots = content.parts(None, Body)
        goals = (root for root in roots if not isinstance(root.body, Section | Need | Issue | Project | ProjectSet))
        projects_and_sets = (item for item in content.items.values() if isinstance(item.body, Project | ProjectSet))
        indicators = (item for item in content.every(Indicator) if is_link_target(content, item))
        targets = sorted(content.every(Target), key=lambda target: target.body.horizon is not Horizon.FIVE_YEARS)
        self.vision = targets[0].body.name if targets else ""
        self._links = [_links_entry(content, item, references) for item in linked_items(content)]
        self._generated = self._generated_parts(content)
        others = (
            OutlineTopic(
                "projects", _("All projects"), self.entries(projects_and_sets), _describe_totals(self.projects)
            ),
            OutlineTopic(
                "aims",
                _("Goals of the plan"),
                self.entries(part for goal in goals for part in content.subtree(goal.uid)),
            ),
            OutlineTopic("indicators", _("How success is measured"), self.entries(indicators)),
            OutlineTopic("needs", _("Problems and needs of the people"), self.entries(content.every(Need))),
            OutlineTopic("links", _("Links to national and regional plans"), self._links),
        )
        self.topics = [*self.issues, *(topic for topic in others if topic.entries)]
        chapters = ((chapter, self.within(content, chapter.uid)) for chapter in content.parts(None, Section))
        self.chapters = [OutlineTopic(chapter.uid, entries[0].text, entries) for chapter, entries in chapters]

    def entries(self, items: Iterable[Item[Body]]) -> list[OutlineEntry]:
        """Return the entries of some objects."""
        return [entry for item in items for entry in self._entries_by_uid[item.uid]]

    def within(self, content: Content, uid: str) -> list[OutlineEntry]:
        """Return the entries of an object and its parts. A chapter ends with what the book generates for it."""
        if not isinstance(content.items[uid].body, Section):
            return self.entries(content.subtree(uid))
        parts = (entry for part in content.parts(uid, Body) for entry in self.within(content, part.uid))
        return [*self._entries_by_uid[uid], *parts, *self._generated.get(uid, ())]

    def search_entries(self, text: str) -> list[OutlineEntry]:
        """Return the entries that contain all words of a search, or else most of its Thai words.

        Projects come first.
        """
        if not self._search_index:
            projects = {(project.text, project.satang) for project in self.projects}
            others = (
                entry
                for entries in self._entries_by_uid.values()
                for entry in entries
                if (entry.text, entry.satang) not in projects
            )
            # An item's name finds the item itself, so its links are searched without the name.
            links = [(searchable(" ".join(map(" ".join, entry.brief))), entry) for entry in self._links]
            self._search_index = [(searchable(entry.all_text), entry) for entry in (*self.projects, *others)] + links
        searches = spellings(text)
        term_sets = [set(map(without_tones, search)) for search in searches]
        exact = [
            entry
            for folded, entry in self._search_index
            if any(all(word in folded for word in search) for search in term_sets)
        ]
        if exact or len(text) > _MAX_FUZZY_SEARCH_LENGTH:
            return exact
        thai_words = {without_tones(word) for term in searches[0] for word in split_into_tokens(term)}
        scores = [sum(len(word) for word in thai_words if word in folded) for folded, _entry in self._search_index]
        min_score = max([*scores, sum(map(len, thai_words)) / 2])
        return [entry for (_folded, entry), score in zip(self._search_index, scores, strict=True) if score >= min_score]

    def _generated_parts(self, content: Content) -> dict[str, list[OutlineEntry]]:
        """Return the entries that the default book layout adds to written chapters, by the chapter's UID."""
        from saanphaen.workflows.plans.documents.plan_book.contents import is_host

        sources: dict[str, Sequence[Item[Body]]] = {
            layout.BOOK_INDICATORS: content.parts(None, Indicator),
            layout.BOOK_NEEDS: content.every(Need),
            layout.BOOK_TARGETS: content.every(Target),
            layout.BOOK_ISSUES: content.every(Issue),
            layout.BOOK_PROJECTS: content.every(Project),
        }
        generated: dict[str, list[OutlineEntry]] = {}
        for part, _title, start in layout.parse_layout(shipped_layout())[layout.BOOK][layout.PART]:
            # The host is the chapter to which the layout appends this part.
            if host := next((chapter for chapter in content.every(Section) if is_host(chapter.body.name, start)), None):
                items = (item for source in sources.get(part, ()) for item in content.subtree(source.uid))
                entries = self._links if part == layout.BOOK_LINKS else self.entries(items)
                generated.setdefault(host.uid, []).extend(entries)
        return generated

    def _issues(self, content: Content) -> Iterator[OutlineTopic]:
        projects_by_issue: defaultdict[str, list[Item[Project]]] = defaultdict(list)
        for project in content.every(Project):
            for uid in issue_ids_of(content, project):
                projects_by_issue[uid].append(project)
        for issue in content.every(Issue):
            issue_entries = self.entries(content.subtree(issue.uid))
            projects = self.entries(projects_by_issue[issue.uid])
            hint = _describe_totals(projects) or shortened(PUBLIC_OUTPUT.mask(issue.body.objectives), 100)
            yield OutlineTopic(
                issue.uid, issue_entries[0].text, [issue_entries[0], *projects, *issue_entries[1:]], hint
            )


_outlines: WeakKeyDictionary[Content, PublicPlanOutline] = WeakKeyDictionary()


def outline_of(session: Session, content: Content) -> PublicPlanOutline:
    """Return the outline of frozen content. It is cached for as long as the content stays in memory."""
    if content not in _outlines:
        references = (
            ReferenceNames.of(load_reference_trees(session, content)) if linked_items(content) else ReferenceNames()
        )
        _outlines[content] = PublicPlanOutline(content, references)
    return _outlines[content]


def _describe_totals(projects: Sequence[OutlineEntry]) -> str:
    count = _("%(count)s projects", count=number(len(projects))) if projects else ""
    return " · ".join(filter(None, [count, format_public_amount(sum(project.satang for project in projects))]))


def _entries(content: Content, item: Item[Body]) -> Iterator[OutlineEntry]:
    body = item.body
    name = item_label(content, item).strip() or _("(without a name)")
    if isinstance(body, Project | Activity):
        yield _project_or_activity_entry(content, item.uid, body, name)
        return
    yield OutlineEntry(item.uid, body.kind, name, brief=_non_empty_facts(_brief_facts(body)))
    if not isinstance(body, Section):
        return
    for view in block_views(body.blocks, content, item.uid):
        block = view.block
        lines = " ".join(block_lines(view.block))
        text = (run_text(block).strip() or lines) if block.kind in TEXT_KINDS else view.title or block_name(block)
        yield OutlineEntry(
            item.uid, body.kind, text, view.position, view=view, full_text=f"{view.title} {lines}".strip()
        )


def _links_entry(content: Content, item: Item[Body], references: ReferenceNames) -> OutlineEntry:
    facts = []
    for link in item.body.alignments:
        goal = f"{link.node} {link.name or references.name(link.tree, link.node)}"
        facts.append((references.title(link.tree), "\n".join(filter(None, (goal, link.judgement, link.reason)))))
    return OutlineEntry(item.uid, item.body.kind, item_label(content, item), brief=tuple(facts))


def _project_or_activity_entry(content: Content, uid: str, body: Project | Activity, name: str) -> OutlineEntry:
    places = [*body.places, *(place for activity in content.parts(uid, Activity) for place in activity.body.places)]
    money = content.money(uid)
    satang = sum(money.values())
    brief = [(_("Where it is"), format_places(places)), (_("Money in the plan"), format_public_amount(satang))]
    undivided = (body.stated_total or 0) if isinstance(body, Project) and not satang else 0
    if undivided:
        brief[-1] = (_("Money not divided by year"), format_public_amount(undivided))
    details = [(_("Assigned to"), ", ".join(party.name for party in body.parties if party.name))]
    if isinstance(body, Project):
        details = [
            *((_year(year), format_public_amount(amount)) for year, amount in money.items()),
            (_("Why it matters"), body.reason),
            (_("What it is for"), body.objectives),
            (_("What will be made"), body.output),
            (_("What will be better"), body.outcome),
            (_("Who benefits"), body.target_group),
            *details,
        ]
    districts = frozenset(place.area[:DISTRICT] for place in places if place.area and place.area.isdecimal())
    return OutlineEntry(
        uid=uid,
        kind=body.kind,
        text=name,
        brief=_non_empty_facts(brief),
        details=_non_empty_facts(details),
        satang=satang,
        districts=districts,
        undivided=undivided,
    )


def _brief_facts(body: Body) -> Iterator[tuple[str, str]]:
    if isinstance(body, Issue):
        yield _("What it is for"), body.objectives
    elif isinstance(body, Need) and body.place:
        yield _("Where it is"), format_places([body.place])
    elif isinstance(body, Indicator):
        yield _("Measured in"), body.unit
        if body.baseline:
            yield _("Starting value"), f"{number(body.baseline.value)} ({baseline_period(body.baseline)})"
        elif body.measure:
            yield _("Starting value"), _("This figure is not published yet.")
        if (cited := body.citation) and cited.source:
            yield _("Source of the data"), cited.source
        targets = (
            f"{number(yearly_value.target)} ({_year(yearly_value.year)})"
            for yearly_value in body.values
            if yearly_value.target is not None
        )
        yield _("Target to reach"), " · ".join(target.replace(" ", "\u00a0") for target in targets)


def _year(year: int) -> str:
    return str(_("in the year %(year)s", year=reader_year(year)))


def _non_empty_facts(facts: Iterable[tuple[str, str]]) -> Facts:
    return tuple((name, text) for name, text in facts if text.strip())
