"""Finds the catalogue that a request is about, and what the signed-in user may do with it.

A catalogue holds the measures (statistics) of one province or cluster, and is identified by that unit's code.
"""

from __future__ import annotations

from typing import Final

from flask import abort

from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.inputs import Code, QueryOrAction
from saanphaen.web.core.permissions.access_terms import CLUSTER, OVERSEERS, PROVINCE
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.permissions import DataAccess, readable_measure
from saanphaen.workflows.data.queries.catalogue import readable_catalogues

PROVINCE_READERS: Final = PROVINCE | OVERSEERS | {"agency", "district_office", "local_government"}
"""The roles that read a province's catalogue."""
READER_ROLES: Final = PROVINCE_READERS | CLUSTER
"""The roles that read any catalogue. Only they see "Data" in the navigation."""


class CatalogueChoice(QueryOrAction):
    """The catalogue that a link or a form names."""

    unit = Code()


def chosen_catalogue(read: Reading) -> str:
    """Return the catalogue that the parameter `unit` names, or else the user's own. A hidden one is empty."""
    access = current_access(DataAccess)
    if unit := CatalogueChoice().unit:
        return unit if access.may_read(unit) else ""
    return next(iter(readable_catalogues(read.session, access)), "")


def current_catalogue(read: Reading) -> str:
    """Return the chosen catalogue, or respond with an error if there is none."""
    return chosen_catalogue(read) or abort(404 if CatalogueChoice().unit else 403)


def visible_measure(read: Reading, measure_id: int) -> Measure:
    """Return a measure that the user may read. Any other gives 404."""
    return readable_measure(read.session, measure_id, current_access(DataAccess))


def editable_measure(read: Reading, measure_id: int) -> Measure:
    """Return a measure that the user may edit. One that they may only read gives 403."""
    measure = visible_measure(read, measure_id)
    current_access(DataAccess).require_edit(measure)
    return measure
