"""The list of plans, filtered as the URL asks, and the page of a plan with its parts."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import Blueprint, Response, make_response, redirect, render_template, request, url_for
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from web.core.composition import Reading, directory, reading, reading_at_hand
from web.core.display.skipped_step_labels import skip_marks
from web.core.pagination import Page, page_number
from web.core.permissions.partner_masking import an_invited_office, is_partner
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import sight
from web.core.task_forms.values import clean_text
from web.core.task_panels.briefing import Concern, Fact, Severity
from web.core.text.areas import areas_asked, cluster_name, is_within, region_name
from web.core.text.escalation import diagram_for_reader
from web.core.text.labels import pending_words
from web.plans.plan_page.overview import find_file, shown_edition
from web.plans.plan_page.page import ALL, CONTENT_TABS, PlanView, is_kept_from_drafts, render_page, visible_document
from web.plans.plan_page.process_instances import chosen_run, runs_of
from web.plans.plan_page.status import due_words, waited_words
from web.plans.plan_page.tabs import tabs_of
from workflows.core.money import to_million_baht
from workflows.plans.access.edition_access import Reader, reader_of
from workflows.plans.access.visibility import sees_plan
from workflows.plans.editions.required_files import OPINING
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document
from workflows.plans.queries import PlanFilter, PlanList, PlanRow, choices, list_plans
from workflows.plans.queries.listing import SKIPPED_STATES, on_main_line
from workflows.plans.rules.steps import STAGE_NAMES
from workflows.plans.schedule.cycle_permissions import may_open_cycle
from workflows.plans.schedule.cycles import plan_key
from workflows.plans.states import DocumentState, FileRole

LATE, CAME_LATE = "late", "came_late"
LATENESS = (LATE, CAME_LATE)
"""Beside the states of plans, what the filter may ask for."""
STATES = (*LATENESS, *DocumentState, *SKIPPED_STATES)

blueprint = Blueprint("plans", __name__, url_prefix="/plans")
blueprint.add_app_template_global(Fact)
blueprint.add_app_template_global(Concern)
blueprint.add_app_template_global(Severity)
blueprint.add_app_template_global(due_words, "wait_due_words")
blueprint.add_app_template_global(waited_words)
blueprint.add_app_template_filter(to_million_baht)


@dataclass(frozen=True, slots=True)
class Wish:
    """What the address asks for."""

    cycle: str = ""
    region: str = ""
    cluster: str = ""
    state: str = ""
    text: str = ""
    page: int = 1

    @classmethod
    def from_query(cls, query: Mapping[str, str]) -> Wish:
        """Read the address; what it says wrongly counts as not said."""
        state = query.get("state", "")
        region, cluster = areas_asked(query)
        return cls(
            cycle=query.get("cycle", "")[:50],
            region=region,
            cluster=cluster,
            state=state if state in STATES else "",
            text=clean_text(query.get("q", ""))[:100],
            page=page_number(values=query),
        )

    def query(self, **changes: str | int) -> dict[str, str | int]:
        """Return the parts of an address that says this wish, with changes; another filter begins at the first page."""
        parts: dict[str, str | int] = {
            "cycle": self.cycle,
            "region": self.region,
            "cluster": self.cluster,
            "state": self.state,
            "q": self.text,
            **changes,
        }
        return {name: value for name, value in parts.items() if value}

    @property
    def filters(self) -> bool:
        """Tell whether plans are left out."""
        return bool(self.query())

    def as_filter(self) -> PlanFilter:
        """Return what the query is asked."""
        return PlanFilter(
            cycle=self.cycle,
            region=self.region,
            cluster=self.cluster,
            state="" if self.state in LATENESS else self.state,
            text=self.text,
            late=self.state == LATE,
            came_late=self.state == CAME_LATE,
        )


@dataclass(frozen=True, slots=True)
class Line:
    """A row in words; `stage` and `whom` are empty where nothing is waited for."""

    row: PlanRow
    stage: str
    name: str
    whom: str
    working_days: int | None
    waited_days: int | None
    skipped: str  # who let it go on without a step


@dataclass(frozen=True, slots=True)
class PlanListView:
    """Everything that the list shows."""

    wish: Wish
    found: PlanList
    lines: list[Line]
    choices: Mapping[str, Sequence[tuple[str, str]]]  # what it can be cut to, by filter: codes and names
    now: dt.datetime

    @property
    def pagination(self) -> Page:
        """The page that the query selected. The query limits the number of pages, so this counts pages, not rows."""
        return Page("page", self.found.page, self.found.pages, size=1)


def read_list(read: Reading, wish: Wish) -> PlanListView:
    """Return the page of the list that the address asks for."""
    session, people, seen = read.session, directory(), sight()
    found = list_plans(session, seen, wish.as_filter(), now=read.now, page=wish.page)
    if wish.state not in LATENESS:  # These filters show the overdue task, even if it is a side task.
        found = on_main_line(read, found)
    groups = {group for row in found.rows if row.waiting for group in row.waiting.groups}
    titles = people.group_titles(session, groups) if groups else {}
    count_days = people.day_counter(session, read.now)
    marks = skip_marks(read, [row.plan.plan_key for row in found.rows])
    lines = []
    for row in found.rows:
        waiting = row.waiting
        whom = ", ".join(titles[group] for group in waiting.groups) if waiting else ""
        if waiting and waiting.element_id == OPINING[1] and is_partner(row.plan):
            whom = an_invited_office()
        lines.append(
            Line(
                row=row,
                stage=STAGE_NAMES.get(waiting.stage, "") if waiting else "",
                name=pending_words(waiting) if waiting else "",
                whom=whom,
                working_days=count_days(waiting.counted_from, row.plan.unit) if waiting else None,
                waited_days=count_days(waiting.since, row.plan.unit) if waiting else None,
                skipped=marks.get(row.plan.plan_key, ""),
            )
        )
    known = choices(session, seen)
    named = {
        "cycles": known.cycles,
        "regions": [(code, region_name(code)) for code in known.regions],
        "clusters": [(code, cluster_name(code)) for code in known.clusters if is_within(code, wish.region)],
    }
    return PlanListView(wish, found, lines, named, read.now)


@blueprint.app_template_global()
def development_plan_tabs(document: Document) -> list[tuple[str, str, str]]:
    """Return a plan's tabs. A registered plan has none, and neither has an office that sees only its own part."""
    is_own = reader_of(current_user.actor.capacity, document) is Reader.OWN
    with reading_at_hand() as read:
        is_on_page = request.blueprints[-1] == blueprint.name  # These views have checked the access.
        is_visible = is_own or is_on_page or sees_plan(read.session, sight(), document.cycle_id, document.unit)
    if document.is_registered or not is_visible:
        return []
    return tabs_of(document.plan_key, reads_working_copy=is_own and not is_kept_from_drafts(current_user, document))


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
def plan(cycle: str, unit: str) -> str | AnyResponse:
    """Show a plan: where it stands, and the part that the URL asks for."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        view = PlanView(read, current_user, document)
        asked = request.args.get("tab", "")
        tab = asked if asked in {ALL, *CONTENT_TABS, *(part.code for part in view.parts)} else ""
        if tab in CONTENT_TABS:
            edition = shown_edition(read.session, document, view.page, is_sent=view.is_out_of_hand)
            if content := find_file(edition, FileRole.CONTENT):
                part = tab if tab == "chapters" else None
                return redirect(url_for("plans.content.show", cycle=cycle, unit=unit, file_id=content.id, part=part))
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
