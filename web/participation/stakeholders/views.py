"""The stakeholder register with its export, and the routes of its other pages."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import Final

from flask import Blueprint, abort, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import fold
from saanphaen.web.budget.ledger.reader_roles import READERS
from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import requires_role, signed_in
from saanphaen.web.participation.stakeholders import editing, imports, invitees, labels
from saanphaen.web.participation.stakeholders.layout import add_tab, unit_frame
from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.spreadsheets import ExportSheet
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.participation.stakeholders.queries import Stakeholder, list_stakeholders, provinces_of
from saanphaen.workflows.participation.stakeholders.register import CONTACT_FIELDS

blueprint: Final = Blueprint("stakeholders", __name__, url_prefix="/participation")
set_access_heading(blueprint, "participation")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(stakeholder_words=labels))
editing.add_routes(blueprint)
imports.add_routes(blueprint)
invitees.add_routes(blueprint)
add_tab("stakeholders.register", _l("Stakeholders"), 10)


class RegisterFilter(Query):
    """The filters of the register and its export."""

    q = Code(limit=100)
    sector = Code()
    kind = Code()
    district = Code()
    removed = Code()

    def active(self, *names: str) -> dict[str, str]:
        """Return those of the named filters that are set."""
        return {name: value for name in names if (value := getattr(self, name))}


@blueprint.get("")
@requires_role(*READERS)
@describe_route(_l("Participation"), expect.STAFF)
def index() -> Response | str:
    """Open the user's own unit, or list the units that they may read."""
    access = current_access(ParticipationAccess)
    units = {code: name for code, name in served_area_choices(clusters_too=True) if access.may_read(code)}
    candidates = units.keys() & {split_group(position)[1] for position in access.groups} or set(units)
    if len(candidates) == 1:
        return redirect(url_for(".register", unit=min(candidates)), 303)
    return render_template("participation/index.html", units=units)


@blueprint.get("/<unit>/stakeholders")
@signed_in
@describe_route(_l("Stakeholders"), expect.UNIT_READERS)
def register(unit: str) -> str:
    """List the register, filtered by name, sector, kind and district."""
    frame = unit_frame(unit)
    with reading() as read:
        entries = _entries(read, unit)
        provinces = provinces_of(read.session, unit, read.now)
    matches = _filtered(entries)
    return render_template(
        "stakeholders/register.html",
        frame=frame,
        entries=matches,
        page=offset_page("page", len(matches)),
        options=labels.options(provinces),
        counts=Counter(value for entry in entries for value in (entry.sector, entry.kind, entry.district)),
        filters=RegisterFilter().active("q", "sector", "kind", "district", "removed"),
    )


@blueprint.get("/<unit>/stakeholders.<form>")
@signed_in
@describe_route(_l("Stakeholders"), expect.UNIT_READERS)
def export(unit: str, form: str) -> Response:
    """Send the filtered register in a layout that the import reads."""
    frame = unit_frame(unit)
    if form not in {"xlsx", "csv"}:
        abort(404)
    fields = [field for field in labels.FIELDS if frame.may_write or field not in CONTACT_FIELDS]
    with reading() as read:
        entries = _filtered(_entries(read, unit))
    rows = [[labels.value_label(field, getattr(entry, field)) for field in fields] for entry in entries]
    return download_sheet(ExportSheet(_("Stakeholders"), [str(labels.FIELDS[field]) for field in fields], rows), form)


def _entries(read: Reading, unit: str) -> list[Stakeholder]:
    return list_stakeholders(read.session, unit, read.now, removed=bool(RegisterFilter().removed))


def _filtered(entries: Sequence[Stakeholder]) -> list[Stakeholder]:
    search_terms = fold(expand_abbreviations(RegisterFilter().q)).split()
    filters = RegisterFilter().active("sector", "kind", "district")
    return [
        entry
        for entry in entries
        if all(getattr(entry, field) == value for field, value in filters.items())
        and all(word in fold(expand_abbreviations(entry.name)) for word in search_terms)
    ]
