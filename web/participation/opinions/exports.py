"""The register as a table that can come back, and the blank one that offices fill in."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import asdict
from typing import Final

from flask import request
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import reading
from web.core.http.downloads import download_sheet
from web.core.permissions.route_guards import signed_in
from web.core.text.imports.spreadsheets import FIELDS_OF_OPINIONS
from web.core.text.labels import DISPOSITIONS, SECTORS, WAYS
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import open_round, open_to_work
from web.participation.opinions.labels import STATES
from workflows.core.spreadsheets import Sheet, Value
from workflows.participation.opinions.intake.exporting import Exported, exported

_CODES: Final = {"sector": SECTORS, "way": WAYS, "state": STATES, "disposition": DISPOSITIONS}


@blueprint.get(f"{ROUND}/export")
@signed_in
def export(cycle: str, unit: str, number: int) -> Response:
    """Give all opinions with their answers, as a workbook or CSV."""
    with reading() as read:
        round_ = open_round(read, cycle, unit, number).round
        return download_sheet(as_sheet(round_.key, exported(read.session, round_)), request.args.get("format", ""))


@blueprint.get(f"{ROUND}/template")
@signed_in
def template(cycle: str, unit: str, number: int) -> Response:
    """Give an empty list whose cells offer the sectors and ways."""
    with reading() as read:
        open_to_work(read, cycle, unit, number, or_ended=True)
    coded = {at: _CODES[field] for at, field in enumerate(FIELDS_OF_OPINIONS) if field in _CODES}
    offered = {at: f'"{",".join(map(str, names.values()))}"' for at, names in coded.items()}
    return download_sheet(Sheet(_("Opinions"), [*map(str, FIELDS_OF_OPINIONS.values())], [], offered=offered), "xlsx")


def as_sheet(key: str, opinions: Iterable[Exported]) -> Sheet:
    """Return the opinions of a round in words."""
    answer = (
        _("Topic of the answer"),
        _("Our answer"),
        _("Reason"),
        _("Office it was referred to"),
        _("Reply of that office"),
    )
    headings = [_("Register ID"), *map(str, FIELDS_OF_OPINIONS.values()), _("State"), *answer]
    return Sheet(f"{_('Opinions')} {key.replace('/', ' ')}", headings, [*map(_row, opinions)])


def _row(one: Exported) -> list[Value]:
    return [str(_CODES[name].get(said, said)) if name in _CODES else said for name, said in asdict(one).items()]
