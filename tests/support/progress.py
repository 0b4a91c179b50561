"""Records progress reports through the product's own command."""

from workflows.calendar.moments import day_of
from workflows.monitoring.reports.recording import NewReport, record_reports
from workflows.monitoring.reports.states import Source


def report(uow, year, uid, on=None, **values):
    """Report on a project of a `funded_year`. `values` are fields of `NewReport`."""
    new = NewReport(year.projects[uid], on or day_of(uow.now), **{"source": Source.FORM, **values})
    return record_reports(uow, year.id, [new])
