"""On-time rates by unit and month as a heat map, and the causes of delay with their sums."""

from __future__ import annotations

from flask import render_template, request

from web.core.composition import reading
from web.core.pagination import UncountedPage
from web.core.permissions.route_guards import signed_in
from web.core.text.areas import cluster_name, region_name
from web.core.text.labels import COUNTED_CAUSES
from web.deadlines.overview.filters import Asked, days_off_of, own_extent
from web.deadlines.overview.labels import RateWords
from web.deadlines.overview.list_rows import lines_of
from web.deadlines.overview.views import blueprint, choices, place_name, place_title
from workflows.deadlines.overview import Lateness, Rate, Wish, months_until, on_time_rates, sums_by_cause, worklist
from workflows.deadlines.overview.on_time_rates import count_came_late


@blueprint.get("/rates")
@signed_in
def rates() -> str:
    """Show of the due dates of each month how many were met, by unit."""
    asked = Asked.from_query(request.args)
    with reading() as read:
        whole = own_extent(read)
        months = months_until(read.now)
        found = on_time_rates(read.session, asked.cut(whole), months, now=read.now)
        came_late = 0 if found else count_came_late(read.session, asked.cut(whole), months, now=read.now)
    sums = [sum((unit.months.get(month, Rate(0, 0)) for unit in found), Rate(0, 0)) for month in months]
    return render_template(
        "deadlines/rates.html",
        asked=asked,
        choices=choices(whole, asked),
        months=months,
        units=found,
        came_late=came_late,
        sums=sums,
        whole=sum(sums, Rate(0, 0)),
        cell=RateWords(),
        place_name=place_name,
        place_title=place_title,
        cluster_name=cluster_name,
        region_name=region_name,
    )


@blueprint.get("/causes")
@signed_in
def causes() -> str:
    """Show what late steps wait for, and those of one cause."""
    asked = Asked.from_query(request.args)
    cause = request.args.get("cause")
    chosen = cause if cause in {"", *COUNTED_CAUSES} else None
    with reading() as read:
        whole = own_extent(read)
        extent = asked.cut(whole)
        sums = sums_by_cause(read.session, extent, now=read.now)
        found = worklist(
            read.session,
            extent,
            Wish(lateness=Lateness.LATE, cause=chosen),
            now=read.now,
            days_off_of=days_off_of(read.session),
            page=asked.page,
        )
        return render_template(
            "deadlines/causes.html",
            asked=asked,
            choices=choices(whole, asked),
            sums=sums,
            late=sum(entry.steps for entry in sums),
            explained=sum(entry.steps for entry in sums if entry.cause),
            most=max((entry.steps for entry in sums), default=1),
            chosen=chosen,
            found=found,
            pagination=UncountedPage("page", found.page, found.more),
            lines=lines_of(read, found.items, acts=False),
            now=read.now,
        )
