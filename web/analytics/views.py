"""The "Slow steps" page with its tabs."""

from __future__ import annotations

from flask import Blueprint, render_template, request

from web.analytics import words
from web.analytics.filters import fields_of, read_filters
from web.analytics.page import Heatmap
from web.core.composition import reading, update_analytics
from web.core.route_guards import signed_in
from web.text.ladders import when_words
from workflows.analytics import ACTION_DAYS, common_paths, escalation_levels, step_report

blueprint = Blueprint("analytics", __name__, url_prefix="/analytics")


@blueprint.get("")
@signed_in
def index() -> str:
    """Name the slowest step, and show the figures of the selected tab."""
    tab = request.args["tab"] if request.args.get("tab") in words.TABS else "heatmap"
    is_complete = update_analytics()
    with reading() as read:
        filters = read_filters(read)
        report = step_report(read, filters.selection)
        return render_template(
            "analytics/index.html",
            tab=tab,
            words=words,
            filters=filters,
            fields=fields_of(read, filters),
            is_complete=is_complete,
            cases=report.cases,
            heatmap=Heatmap(report, filters, read.deployments.process(filters.definition.id)),
            paths=common_paths(read, filters.selection) if tab == "paths" else (),
            levels=escalation_levels(read, filters.selection) if tab == "escalations" else (),
            when_words=when_words,
            action_days=ACTION_DAYS,
            now=read.now,
        )
