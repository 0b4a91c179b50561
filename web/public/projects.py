"""The projects of an approved plan, by district and with their money."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import Final, NamedTuple

from flask import Response, abort, render_template, request
from flask_babel import gettext as _
from sqlalchemy.orm import Session

from web.core.composition import reading
from web.core.permissions.route_guards import public
from web.public.blueprint import PLAN, blueprint, shared
from web.public.labels import money_words
from web.public.outline import Entry, outline_of
from web.public.paging import paged
from web.public.support.queries import supported
from workflows.budget.monitoring.releases.plan_progress import released_progress
from workflows.imports.readers.values.areas import PROVINCE, full_name
from workflows.participation.opinions import public_queries as seen
from workflows.plans.content.objects.tree import Content
from workflows.plans.states import Level

_NO_DISTRICT: Final = "none"


class District(NamedTuple):
    """A district with its projects; one that lies in several stands in each with all its money."""

    code: str
    name: str
    projects: Sequence[Entry]
    satang: int


@blueprint.get(f"{PLAN}/projects")
@public
def projects(unit: str, cycle: str) -> Response:
    """List them; before the approval, say that there are none yet."""
    with reading() as read:
        whose = seen.public_unit(read.session, unit)
        plan = seen.find_plan(read.session, whose, cycle, now=read.now) or abort(404)
        content = seen.public_content(read.session, plan.document, plan.approved)
        page = render_template(
            "public/projects.html",
            unit=whose,
            plan=plan,
            document=plan.document,
            books=seen.approved_books(read.session, plan),
            money=money_words,
            supported=supported(read.session, whose.code),
            progress=released_progress(read.session, plan.document, content) if content else {},
            **(_listed(read.session, content) if content else {}),
        )
        return shared(page)


def _listed(session: Session, content: Content) -> dict[str, object]:
    outline, code, sought = (
        outline_of(session, content),
        request.args.get("district"),
        request.args.get("q", "").strip(),
    )
    districts = _districts(outline.projects, with_province=content.frame.level == Level.CLUSTER)
    chosen = (next((one for one in districts if one.code == code), None) or abort(404)) if code else None
    rows = chosen.projects if chosen else outline.projects
    if sought:
        found = {uid for one in outline.found(sought) for uid in (one.uid, content.items[one.uid].parent)}
        rows = [one for one in rows if one.uid in found]
    page, satang = paged(rows, lambda one: len(one.said)), sum(one.satang for one in rows)
    undivided = sum(one.undivided for one in rows)
    return {"districts": districts, "chosen": chosen, "page": page, "satang": satang, "undivided": undivided}


def _districts(listed: Sequence[Entry], *, with_province: bool) -> list[District]:
    within: defaultdict[str, list[Entry]] = defaultdict(list)
    for project in listed:
        for code in project.districts or (_NO_DISTRICT,):
            within[code].append(project)
    found = [
        District(code, _name(code, with_province=with_province), own, sum(one.satang for one in own))
        for code, own in within.items()
    ]
    return sorted(found, key=lambda one: (one.code == _NO_DISTRICT, -one.satang, one.code))


def _name(code: str, *, with_province: bool) -> str:
    if code == _NO_DISTRICT:
        return str(_("The whole area, or no district named"))
    return f"{full_name(code)} {full_name(code[:PROVINCE])}" if with_province else full_name(code)
