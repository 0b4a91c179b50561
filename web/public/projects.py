"""The projects of an approved plan, by district and with their money."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import Final, NamedTuple

from flask import Response, abort, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.web.core.composition import reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.public.blueprint import PLAN_PATH, blueprint, cacheable_response
from saanphaen.web.public.labels import format_public_amount
from saanphaen.web.public.outline import OutlineEntry, outline_of
from saanphaen.web.public.paging import ListQuery, paginate_by_length
from saanphaen.web.public.support.queries import supported_uids
from saanphaen.workflows.budget.monitoring.releases.plan_progress import released_progress
from saanphaen.workflows.core.places.area_names import PROVINCE, thai_area_name
from saanphaen.workflows.participation.opinions import public_queries
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.states import PlanLevel

_NO_DISTRICT: Final = "none"


class District(NamedTuple):
    """A district with its projects. A project in several districts counts in each with its whole budget."""

    code: str
    name: str
    projects: Sequence[OutlineEntry]
    satang: int


@blueprint.get(f"{PLAN_PATH}/projects")
@public
@describe_route(_l("Projects of the plan"), expect.PUBLIC_PLAN)
def projects(unit: str, cycle: str) -> Response:
    """List the plan's projects. Before the plan is approved, the page says that there are none yet."""
    with reading() as read:
        owner = public_queries.public_unit(read.session, unit)
        plan = public_queries.find_plan(read.session, owner, cycle, now=read.now) or abort(404)
        content = public_queries.public_content(read.session, plan.document, plan.approved_edition_number)
        page = render_template(
            "public/projects.html",
            unit=owner,
            query=ListQuery().q,
            plan=plan,
            document=plan.document,
            books=public_queries.approved_books(read.session, plan),
            money=format_public_amount,
            supported=supported_uids(read.session, owner.code),
            progress=released_progress(read.session, plan.document, content) if content else {},
            **(_project_list_context(read.session, content) if content else {"districts": (), "chosen": None}),
        )
        return cacheable_response(page)


def _project_list_context(session: Session, content: Content) -> dict[str, object]:
    outline = outline_of(session, content)
    query = ListQuery()
    code = query.district
    search_text = query.q
    districts = _group_by_district(outline.projects, with_province=content.frame.level == PlanLevel.CLUSTER)
    chosen = None
    if code:
        chosen = next((district for district in districts if district.code == code), None) or abort(404)
    rows = chosen.projects if chosen else outline.projects
    if search_text:
        matching_uids = {
            uid for entry in outline.search_entries(search_text) for uid in (entry.uid, content.items[entry.uid].parent)
        }
        rows = [project for project in rows if project.uid in matching_uids]
    page = paginate_by_length(rows, lambda project: len(project.all_text))
    satang = sum(project.satang for project in rows)
    # These amounts are not divided by year, so the plan's sums do not include them.
    undivided = sum(project.undivided for project in rows)
    return {"districts": districts, "chosen": chosen, "page": page, "satang": satang, "undivided": undivided}


def _group_by_district(entries: Sequence[OutlineEntry], *, with_province: bool) -> list[District]:
    projects_by_district: defaultdict[str, list[OutlineEntry]] = defaultdict(list)
    for project in entries:
        for code in project.districts or (_NO_DISTRICT,):
            projects_by_district[code].append(project)
    districts = [
        District(
            code,
            _district_label(code, with_province=with_province),
            district_projects,
            sum(project.satang for project in district_projects),
        )
        for code, district_projects in projects_by_district.items()
    ]
    return sorted(districts, key=lambda district: (district.code == _NO_DISTRICT, -district.satang, district.code))


def _district_label(code: str, *, with_province: bool) -> str:
    if code == _NO_DISTRICT:
        return str(_("The whole area, or no district named"))
    return f"{thai_area_name(code)} {thai_area_name(code[:PROVINCE])}" if with_province else thai_area_name(code)
