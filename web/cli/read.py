"""`saanphaen read`: what is taken from a list that an office has; nothing is stored."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import click

from web.cli.language import language_option, speaking
from web.cli.output import say, say_json, table

if TYPE_CHECKING:
    from collections.abc import Mapping

    from workflows.lists.errors import FileUnreadable
    from workflows.lists.findings import Finding, Place
    from workflows.lists.staff import StaffLine, StaffList


@click.group("read")
def command() -> None:
    """Show what is read from a list, without storing anything or asking a database."""


@command.command()
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--province", required=True, help="Whose list it is: TH-52.")
@click.option("--json", "as_json", is_flag=True, help="For machines.")
@language_option
@click.pass_context
def staff(ctx: click.Context, *, file: Path, province: str, as_json: bool, language: str | None) -> None:
    """Read a list of staff: Excel, LibreOffice, CSV, or a table of a web page.

    The exit status is 1 when the file cannot be read; what is odd about its lines is told with them.
    """
    from workflows.lists.errors import FileUnreadable
    from workflows.lists.staff import read_staff
    from workflows.organization.geography import areas_of_code

    areas_of_code(province)
    with speaking(language):
        try:
            found = read_staff(file.read_bytes(), province=province, name=file.name)
        except FileUnreadable as error:
            _refuse(error, file.name, province, as_json=as_json)
            ctx.exit(1)
        if as_json:
            say_json({"kind": "staff", "province": province, "outcome": "read", **_as_json(found)})
        else:
            _show(found)


def _refuse(error: FileUnreadable, name: str, province: str, *, as_json: bool) -> None:
    from web.text.lists import refusal_words

    says = refusal_words(error, name)
    if as_json:
        refusal = {"reason": str(error.reason), "says": says}
        say_json(
            {
                "kind": "staff",
                "province": province,
                "outcome": "refused",
                "refusal": refusal,
                "rows": [],
                "findings": [],
            }
        )
    else:
        click.echo("\n".join(says), err=True)


def _show(found: StaffList) -> None:
    from flask_babel import gettext as _

    from web.text.lists import FIELDS, finding_words, place_words

    heads = [_("Row"), _("Title before the name"), *map(str, FIELDS.values())]
    rows = [[str(cell or "") for cell in (_place(line.at), *_fields(line).values())] for line in found.lines]
    table("", heads, rows)
    say(_("Lines that were read: %(count)s", count=len(found.lines)))
    for finding in found.findings:
        at = place_words(finding.at) if finding.at else finding.sheet
        say(f"{at}: {finding_words(finding)}" if at else finding_words(finding))


def _as_json(found: StaffList) -> Mapping[str, object]:
    return {
        "rows": [{"at": _at(line.at), **_fields(line)} for line in found.lines],
        "findings": [_finding(finding) for finding in found.findings],
    }


def _fields(line: StaffLine) -> Mapping[str, str | None]:
    """Return a line in the form in which lists are compared: digits 0 to 9, dates in the common era."""
    from workflows.thai import canonical

    texts = {"title": line.title, "name": line.name, "position": line.position, "unit": line.unit, "email": line.email}
    return {
        **{field: canonical(text) if text else None for field, text in texts.items()},
        "from": line.told.get("from"),
        "to": line.told.get("to"),
    }


def _finding(finding: Finding) -> Mapping[str, object]:
    from web.text.lists import finding_words

    told = {
        "at": _at(finding.at),
        "other": _at(finding.other),
        "sheet": finding.sheet,
        "column": finding.column,
        "field": finding.field,
        "kind": finding.kind,
        "text": finding.text or None,
    }
    return {
        "code": str(finding.code),
        **{key: value for key, value in told.items() if value is not None},
        "what": finding_words(finding),
    }


def _at(place: Place | None) -> Mapping[str, object] | None:
    return {"sheet": place.sheet, "row": place.row} if place is not None else None


def _place(place: Place) -> str:
    return str(place.row) if place.sheet is None else f"{place.sheet} · {place.row}"
