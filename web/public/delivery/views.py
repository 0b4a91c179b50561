"""The public pages on the delivery (progress and spending) of a fiscal year's projects.

They show a released year, which is a snapshot of the year's figures that the unit has published.
"""

from __future__ import annotations

from typing import Final

from flask import Response, abort, render_template
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.web.budget.monitoring.releases.labels import district_name
from saanphaen.web.core.composition import reading
from saanphaen.web.core.inputs import Button, Code, Query, SearchText
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.plans.attachments.images import send_image
from saanphaen.web.public.blueprint import CACHE_SECONDS, blueprint, cacheable_response
from saanphaen.web.public.output_masking import masked
from saanphaen.web.public.paging import paginate_by_length
from saanphaen.web.public.support.queries import public_partner_support
from saanphaen.workflows.budget.monitoring.releases.queries import (
    ReleasedYear,
    find_published_year,
    released_span_years,
    released_years,
)
from saanphaen.workflows.budget.monitoring.releases.snapshot import ReleasedProject
from saanphaen.workflows.budget.monitoring.visits.queries import approved_photo, approved_photos
from saanphaen.workflows.core.names.short_names import short_names
from saanphaen.workflows.participation.opinions.public_queries import public_unit
from saanphaen.workflows.plans.content.objects.name_matching import matching_key

YEAR_PATH: Final = "/<unit>/delivery/<int:fiscal_year>"
_PHOTOS_PER_PAGE: Final = 6


class DeliveryQuery(Query):
    """The filters of a year's projects."""

    district = Code()
    search_text = SearchText(limit=100, name="q")


class PhotoQuery(Query):
    """The size of a photograph."""

    small = Button()


def requested_release(session: Session, unit: str, fiscal_year: int) -> ReleasedYear:
    """Return a released year, or respond with 404."""
    return find_published_year(session, public_unit(session, unit).code, fiscal_year) or abort(404)


@blueprint.get(YEAR_PATH, strict_slashes=False)
@public
@describe_route(_l("Public progress"), expect.PUBLIC_PLAN)
def delivery(unit: str, fiscal_year: int) -> Response:
    """Show the projects of all districts or of one, followed by their money."""
    with reading() as read:
        release = requested_release(read.session, unit, fiscal_year)
        districts = release.snapshot.districts
        query = DeliveryQuery()
        district = query.district if query.district in districts else ""
        search_text = query.search_text
        terms = [matching_key(word) for word in search_text.split()]
        projects = [project for project in release.snapshot.projects if not district or district in project.districts]
        matches = [project for project in projects if _matches(project, terms)] if terms else projects
        page = render_template(
            "public/delivery/year.html",
            unit=public_unit(read.session, unit),
            release=release,
            districts=districts,
            district=district,
            search_text=search_text,
            projects=projects,
            names=_short_names(projects),
            page=paginate_by_length(matches, lambda project: len(project.name)),
            years=released_years(read.session, release.unit),
        )
        return cacheable_response(page)


@blueprint.get(f"{YEAR_PATH}/projects/<int:project_id>")
@public
@describe_route(_l("Project"), expect.PUBLIC_PLAN)
def delivery_project(unit: str, fiscal_year: int, project_id: int) -> Response:
    """Show a released project with the photographs that are approved now."""
    with reading() as read:
        release = requested_release(read.session, unit, fiscal_year)
        project = release.snapshot.project(project_id) or abort(404)
        photos = approved_photos(read.session, [project.id]).get(project.id, [])
        page = render_template(
            "public/delivery/project.html",
            unit=public_unit(read.session, unit),
            release=release,
            project=project,
            heading=_short_names(list(release.snapshot.projects))[project.id],
            photos=photos,
            years=released_span_years(read.session, release.unit, project),
            support=public_partner_support(read.session, release.unit, project.uid),
            page=offset_page("page", len(photos), size=_PHOTOS_PER_PAGE),
        )
        return cacheable_response(page)


@blueprint.get(f"{YEAR_PATH}/photos/<int:photo_id>")
@public
@describe_route(_l("Photographs from the site"), expect.PUBLIC_PLAN)
def delivery_photo(unit: str, fiscal_year: int, photo_id: int) -> AnyResponse:
    """Serve an approved photograph of a released project."""
    with reading() as read:
        release = requested_release(read.session, unit, fiscal_year)
        photo = approved_photo(read.session, photo_id)
        if photo is None or release.snapshot.project(photo.project_id) is None:
            abort(404)
    sha256 = photo.small_sha256 if PhotoQuery().small else photo.sha256
    return send_image(sha256, f"public, max-age={CACHE_SECONDS}")


def _short_names(projects: list[ReleasedProject]) -> dict[int, str]:
    """Mask the names before shortening them, because the output masking may not recognise part of a person's name."""
    names = {project.id: masked(project.name) for project in projects}
    short = short_names(names.values())
    return {project_id: short[name] for project_id, name in names.items()}


def _matches(project: ReleasedProject, terms: list[str]) -> bool:
    texts = (
        project.name,
        project.owner,
        *(f"{activity.name} {district_name(activity.district)}" for activity in project.activities),
    )
    text = " ".join(map(matching_key, texts))
    return all(term in text for term in terms)
