"""Saying which column of a list is what; the office's next list is read so, too."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import reading, transact
from web.core.route_guards import signed_in
from web.projects.blueprint import blueprint
from web.projects.import_store import Source, content_of, own_office, remember, sent_list, source_of, written
from web.projects.models import SentList
from web.staffing.imports import too_long
from web.text.content import cell_title
from web.text.lists import other_kind_words, year_words
from workflows.content.imports.columns import FIELDS, columns_of
from workflows.content.imports.lines import Listed, ListKind
from workflows.content.imports.reading import looks_like, read_list
from workflows.content.rows import frame_of
from workflows.content.tree import Frame
from workflows.lists.columns import NOT_READ
from workflows.lists.errors import FileUnreadable
from workflows.lists.findings import Code
from workflows.lists.tables import OF_YEAR

_YEARS_BEFORE = {ListKind.PROJECTS: 1, ListKind.INDICATORS: 12}


@blueprint.get("/import/<int:sent_id>/columns")
@signed_in
def list_columns(cycle: str, unit: str, sent_id: int) -> str | Response:
    """Ask what each column is."""
    sent, source, frame = _asked_about(cycle, unit, sent_id)
    return _to_preview() if source is None else _page(sent, source, frame)


@blueprint.post("/import/<int:sent_id>/columns")
@signed_in
def list_map(cycle: str, unit: str, sent_id: int) -> tuple[str, int] | Response:
    """Read the list anew as was said, and remember that."""
    sent, source, frame = _asked_about(cycle, unit, sent_id)
    if source is None:
        return _to_preview()
    kind, keys = source.kind, [one.key for one in columns_of(source.opened, source.kind)]
    offered = {NOT_READ, *_meanings(kind, frame)}
    said = {key: field for n, key in enumerate(keys) if (field := request.form.get(f"column-{n}", "")) in offered}
    source = replace(source, said={**source.said, kind: said})
    try:
        listed = read_list(source.opened, frame, kind, source.said)
    except FileUnreadable:
        listed = Listed(())
    wrong = too_long(len(listed.lines))
    if wrong or not listed.lines:
        wrong = wrong or [
            _("No rows can be read with this mapping. Choose at least the columns for names and figures.")
        ]
        return _page(sent, source, frame, wrong), 422
    personal = [one for one in content_of(sent).findings if one.code is Code.PERSONAL_DATA]  # they were not kept
    listed = replace(listed, findings=list(dict.fromkeys([*listed.findings, *personal])))

    def keep(uow: UnitOfWork) -> None:
        _document, _share, own = sent_list(uow, cycle, unit, sent_id, holds=True)
        if own.outcome is None:
            own.content, own.changed_at = written(listed, source), uow.now
            remember(uow, own_office(), kind, {key: said.get(key) for key in keys})

    transact(keep)
    flash(
        _("The list has been read again. This mapping will be used for your office's next list with these headings."),
        "done",
    )
    return _to_preview()


def _asked_about(cycle: str, unit: str, sent_id: int) -> tuple[SentList, Source | None, Frame]:
    with reading() as read:
        document, _share, sent = sent_list(read, cycle, unit, sent_id)
        source, kind = source_of(sent), next((one for one in ListKind if one == request.args.get("kind")), None)
        read.session.expunge(sent)
        return sent, source and replace(source, kind=kind or source.kind), frame_of(read.session, document)


def _to_preview() -> Response:
    return redirect(url_for("projects.list_show", **(request.view_args or {})), code=303)


def _meanings(kind: ListKind, frame: Frame) -> Mapping[str, str]:
    own = {
        "name": _("Name of the project"), "village": _("Village number"),
        "tambon": _("Sub-district"), "district": _("District"), "year": _("The year that the row is about"),
    }  # fmt: skip
    years = range(frame.first_year - _YEARS_BEFORE[kind], frame.last_year + 1)
    named = {field: own.get(field) or cell_title(field, kind) for field in FIELDS[kind]}
    return named | {f"{OF_YEAR}{year}": _("Figures of %(year)s", year=year_words(year)) for year in years}


def _page(sent: SentList, source: Source, frame: Frame, wrong: Sequence[str] = ()) -> str:
    listed, columns = content_of(sent), columns_of(source.opened, source.kind)
    is_read = any(line.kind is source.kind for line in listed.lines)
    unread = {(one.sheet, one.column) for one in listed.findings if one.column and one.code is not Code.BESIDE_YEAR}
    other = (
        None
        if listed.lines or wrong or "kind" in request.args
        else looks_like(source.opened, frame, instead_of=source.kind)
    )
    return render_template(
        "projects/list_columns.html", sent=sent, kind=source.kind, said=source.said.get(source.kind, {}), wrong=wrong,
        columns=columns, meanings=_meanings(source.kind, frame), not_read=NOT_READ, is_read=is_read, unread=unread,
        has_lines=bool(listed.lines), address=request.view_args, sheets=len({one.sheet for one in columns}),
        other_kind=other_kind_words(sent.name, source.kind, other) if other else "",
        place={name: (request.view_args or {})[name] for name in ("cycle", "unit")},
    )  # fmt: skip
