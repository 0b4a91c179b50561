"""The paged list of the cases (process instances) behind a number on the analytics page."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from flask import abort, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import Reading, composition, reading, update_analytics
from saanphaen.web.core.inputs import Code, OneOf, Parameter, Query
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page, page_number
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.escalation import describe_timing
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.deadlines.analytics import labels
from saanphaen.web.deadlines.analytics.filters import filter_fields, read_filters
from saanphaen.web.deadlines.analytics.views import blueprint
from saanphaen.workflows.deadlines.analytics import (
    CasePage,
    Selection,
    Subset,
    escalation_cases,
    path_cases,
    step_cases,
)
from saanphaen.workflows.deadlines.analytics.cases import hide_private_requests
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.units import unit_names


class FigureQuery(Query):
    """The step, escalation level or path whose cases are listed."""

    step = Code()
    called_process = Code(name="of")
    subset = Parameter(str, default=Subset.MEASURED.value)
    level = Code()
    acted = OneOf(["1"])
    path = Code()


@dataclass(frozen=True, slots=True)
class SelectedFigure:
    """The number that the user chose: its tab, its description, and the query for its cases."""

    tab: str
    label: str
    find: Callable[..., CasePage]
    is_step: bool = False


@blueprint.get("/cases")
@signed_in
@describe_route(
    _l("The cases behind a figure"), expect.ANY_USER, trace=_l("The figures derived from history are updated.")
)
def cases() -> str:
    """List the cases of a step, an escalation level or a path, or all cases."""
    update_analytics()
    with reading() as read:
        filters = read_filters(read)
        figure = _figure(read, filters.selection)
        case_page = figure.find(offset=(page_number() - 1) * PAGE_SIZE, limit=PAGE_SIZE)
        page = offset_page("page", case_page.total)
        if page.number != page_number():
            case_page = figure.find(offset=page.offset, limit=PAGE_SIZE)
        rows = hide_private_requests(read, case_page.rows, current_user.person_id)
        keys = {key for row in rows if (key := row.plan_key or row.business_key)}
        offices = unit_names(read.session, {row.office for row in rows if row.office})
        return render_template(
            "analytics/cases.html",
            words=labels,
            filters=filters,
            fields=filter_fields(read, filters),
            figure=figure,
            rows=rows,
            page=page,
            plans=composition().panels.subjects(read, sorted(keys)),
            offices={code: unit_name(names, language=language()) for code, names in offices.items()},
            area_name=area_name,
        )


def _figure(read: Reading, selection: Selection) -> SelectedFigure:
    """Return the number that the query string selects: that of a step, an escalation level or a path."""
    query = FigureQuery()
    if step := query.step:
        subset = next((member for member in Subset if member == query.subset), None) or abort(404)
        find = partial(step_cases, read, selection, query.called_process or selection.process_id, step, subset=subset)
        tab = "returns" if subset in {Subset.RETURNS, Subset.REWORK} else "heatmap"
        return SelectedFigure(tab, str(labels.SUBSETS[subset]), find, is_step=True)
    if text := query.level:
        if not re.fullmatch(r"-?[0-9]{1,6}", text):
            abort(404)
        level = int(text)
        acted = bool(query.acted)
        label = f"{describe_timing(level)} · {_('Followed by action') if acted else _('Times fired')}"
        return SelectedFigure("escalations", label, partial(escalation_cases, read, selection, level, acted=acted))
    if path := query.path:
        return SelectedFigure("paths", _("Cases that took this path"), partial(path_cases, read, selection, path))
    return SelectedFigure("heatmap", _("All cases"), partial(path_cases, read, selection))
