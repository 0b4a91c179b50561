"""A measure's current values as a table with one value per row."""

from __future__ import annotations

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.web.data import labels
from saanphaen.web.data.pages.sentences import figure_note
from saanphaen.workflows.core.spreadsheets import ExportSheet
from saanphaen.workflows.data.imports.exporting import ExportedRow, exported_rows
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.queries.values import batches_of, series_history


def measure_sheet(session: Session, measure: Measure) -> ExportSheet:
    """Return all series of a measure in the format of `saanphaen data export`, which can be imported again."""
    rows = (row.cells() for row in exported_rows(session, measure_id=measure.id))
    return ExportSheet(f"measure-{measure.id}", ExportedRow._fields, rows)


def series_sheet(session: Session, measure: Measure, series: Series) -> ExportSheet:
    """Return one series for reading. A missing number is an empty cell with its reason in the note."""
    figures = series_history(session, series, limit=None)
    batches = batches_of(session, figures)
    headings = (
        _("Measure"),
        _("Area code"),
        _("Area"),
        _("Breakdown"),
        _("Data period"),
        _("Value"),
        _("Unit of measure"),
        _("Note"),
        _("Source"),
        "URL",
    )
    mark = _("Invented data") if measure.invented else ""
    rows = (
        (
            measure.name,
            series.area,
            labels.area_label(series.area, series.place),
            labels.dimensions_label(series.dimensions),
            labels.period_label(figure.period, series.period_kind),
            figure.number,
            measure.unit,
            " · ".join(filter(None, (figure_note(figure), mark))),
            labels.source_label(batches[figure.batch_id]),
            batches[figure.batch_id].url,
        )
        for figure in figures
    )
    return ExportSheet(f"measure-{measure.id}-series-{series.id}", headings, rows)
