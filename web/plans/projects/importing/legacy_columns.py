"""Converts the column form of earlier releases into import choices. The preview has replaced its page."""

from __future__ import annotations

from flask import redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import reading, transact
from web.core.inputs import Action, ByKey, Code, Query
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.imports import flow, pages
from web.imports.importer import current_user_office
from web.plans.projects.blueprint import blueprint
from web.plans.projects.importing.views import ListImporter
from workflows.imports.layouts import header_layouts
from workflows.imports.readers.columns import NOT_READ
from workflows.imports.readers.interpretation.choices import Aspect, choice_key
from workflows.imports.readers.interpretation.model import Interpretation
from workflows.imports.readers.sheets import OpenedFile, column_to_letters
from workflows.imports.remembered_choices import remember_choices
from workflows.imports.store import stored_cells_of


class KindQuery(Query):
    """The kind of list as which the file is read."""

    kind = Code()


class ColumnMeanings(Action):
    """The meaning of each column, by the column's number."""

    by_number = ByKey("column-")


@blueprint.get("/import/<int:sent_id>/columns")
@signed_in
@describe_route(_l("Map columns"), expect.DRAFT_EDITORS.not_found)
def list_columns(cycle: str, unit: str, sent_id: int) -> str:
    """Show the preview."""
    return pages.import_page(ListImporter.at(cycle, unit), sent_id)


@blueprint.post("/import/<int:sent_id>/columns")
@signed_in
@describe_route(_l("Map columns"), expect.DRAFT_EDITORS.not_found)
def list_map(cycle: str, unit: str, sent_id: int) -> tuple[str, int] | Response:
    """Read a list again with the meanings in the fields `column-N`, and remember them."""
    importer = ListImporter.at(cycle, unit)
    try:
        _map_columns(importer, sent_id)
    except flow.ReadingRefused as error:
        return pages.import_page(importer, sent_id, errors=error.args), 422
    return redirect(importer.url(sent_id), code=303)


def _map_columns(importer: ListImporter, import_id: int) -> None:
    with reading() as read:
        stored = importer.find(read, import_id)
        if (source := stored_cells_of(stored)) is None:
            return
        kind = KindQuery().kind or stored.table_kind
        revision = stored.revision
        choices = _choices_from_form(source, flow.read_again(read, importer, stored, {}, kind=kind).interpretation)
        parsed = flow.read_again(read, importer, stored, choices, kind=kind)
    if not parsed.rows:
        raise flow.ReadingRefused(
            _("No rows can be read with this mapping. Choose at least the columns for names and figures.")
        )

    def save(uow: UnitOfWork) -> None:
        flow.save_reading(uow, importer, import_id, parsed, revision)
        remember_choices(
            uow.session,
            current_user_office(),
            parsed.table_kind,
            source,
            parsed.interpretation,
            now=uow.now,
            import_id=importer.find(uow, import_id).id,
        )

    transact(save)


def _choices_from_form(source: OpenedFile, proposal: Interpretation) -> dict[str, str]:
    """Convert the submitted `column-N` fields into import choices.

    The form numbers the visible columns of all tables, counting each heading once.
    """
    layouts = header_layouts(source, proposal)
    hidden = {sheet.name: sheet.hidden_columns for sheet in source.sheets}
    numbers: dict[str, int] = {}
    meanings = ColumnMeanings().by_number
    choices = {}
    for table in proposal.tables:
        headings = layouts[table.sheet].headings if table.sheet in layouts else {}
        for column in map(column_to_letters, sorted(table.columns.keys() - hidden[table.sheet])):
            number = numbers.setdefault(headings.get(column, column), len(numbers))
            if meaning := meanings.get(str(number)):
                choices[choice_key(Aspect.COLUMN, column, table.sheet)] = "ignore" if meaning == NOT_READ else meaning
    return choices
