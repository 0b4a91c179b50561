"""The catalogue of published statistics as DCAT in RDF/XML.

It is paged with Hydra, as the harvester of the CKAN open data portal expects. A release is the published copy of one
statistical measure.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Final

from flask import Response, render_template
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.web.core.composition import reading
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.public.blueprint import blueprint, cacheable_response
from saanphaen.web.public.data.views import requested_unit
from saanphaen.workflows.core.files.xml_characters import INVALID_IN_XML
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.data.releases.queries import count_releases, list_releases
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code

PAGE_SIZE: Final = 100
_CKAN_TAG: Final = re.compile(r"[\w .-]{2,100}")
"""CKAN refuses a whole dataset for any other tag. Thai vowel and tone marks are not word characters."""


@blueprint.get("/data/catalog.rdf")
@public
@describe_route(_l("Catalogue for other systems (DCAT)"), expect.ANYONE)
def data_catalogue() -> Response:
    """Send one page of the catalogue."""
    with reading() as read:
        unit = requested_unit(read.session)
        code = unit.code if unit else ""
        page = offset_page("page", count_releases(read.session, code), size=PAGE_SIZE)
        releases = list_releases(read.session, code, offset=page.offset, limit=page.size)
        areas = select(Unit.code, Unit.name_en).where(Unit.code.in_({release.catalogue for release in releases}))
        text = render_template(
            "public/catalog.xml",
            unit=unit,
            releases=releases,
            page=page,
            owner=unit or read.session.get(Unit, served_unit_code(read.session)),
            nation=NATION,
            english_names={area.code: area.name_en for area in read.session.execute(areas)},
            ckan_tags=_ckan_tags,
        )
    return cacheable_response(Response(INVALID_IN_XML.sub("", text), mimetype="application/rdf+xml"))


def _ckan_tags(keywords: Iterable[str]) -> list[str]:
    return [keyword for keyword in dict.fromkeys(keywords) if _CKAN_TAG.fullmatch(keyword)]
