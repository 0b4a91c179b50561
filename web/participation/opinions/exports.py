"""Exports the register as a table that can be imported again, and provides a blank table for offices."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import asdict
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.imports.spreadsheets import FIELDS_OF_OPINIONS
from saanphaen.web.core.text.labels import DISPOSITIONS, OPINION_CHANNELS, SECTORS
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import load_round_for_editing, load_round_page
from saanphaen.web.participation.opinions.labels import STATES
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value
from saanphaen.workflows.participation.opinions.intake.exporting import ExportedOpinion, export_opinions

_LABELS_BY_FIELD: Final = {"sector": SECTORS, "way": OPINION_CHANNELS, "state": STATES, "disposition": DISPOSITIONS}


class ExportQuery(Query):
    """The format of the file."""

    format = Code()


@blueprint.get(f"{ROUND}/export")
@signed_in
@describe_route(_l("Export the opinion register"), expect.PLAN_STAFF_AND_REVIEWERS)
def export(cycle: str, unit: str, number: int) -> Response:
    """Download all opinions with their answers, as a workbook or CSV file."""
    with reading() as read:
        round_ = load_round_page(read, cycle, unit, number).round
        return download_sheet(as_sheet(round_.key, export_opinions(read.session, round_)), ExportQuery().format)


@blueprint.get(f"{ROUND}/template")
@signed_in
@describe_route(_l("Blank list to fill in (Excel)"), expect.PLAN_DRAFTERS)
def template(cycle: str, unit: str, number: int) -> Response:
    """Download an empty list with drop-down choices for the sector and the channel."""
    with reading() as read:
        load_round_for_editing(read, cycle, unit, number, allow_ended=True)
    labels_by_column = {
        column: _LABELS_BY_FIELD[field] for column, field in enumerate(FIELDS_OF_OPINIONS) if field in _LABELS_BY_FIELD
    }
    choices = {column: f'"{",".join(map(str, names.values()))}"' for column, names in labels_by_column.items()}
    return download_sheet(
        ExportSheet(_("Opinions"), [*map(str, FIELDS_OF_OPINIONS.values())], [], dropdowns=choices), "xlsx"
    )


def as_sheet(key: str, opinions: Iterable[ExportedOpinion]) -> ExportSheet:
    """Return a round's opinions as a sheet, with labels instead of codes."""
    answer_headings = (
        _("Topic of the answer"),
        _("Our answer"),
        _("Reason"),
        _("Office it was referred to"),
        _("Reply of that office"),
    )
    headings = [_("Register ID"), *map(str, FIELDS_OF_OPINIONS.values()), _("State"), *answer_headings]
    return ExportSheet(f"{_('Opinions')} {key.replace('/', ' ')}", headings, [*map(_row, opinions)])


def _row(opinion: ExportedOpinion) -> list[Value]:
    return [
        str(_LABELS_BY_FIELD[name].get(cell, cell)) if name in _LABELS_BY_FIELD else cell
        for name, cell in asdict(opinion).items()
    ]
