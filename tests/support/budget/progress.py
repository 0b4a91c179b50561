"""Records progress reports through the product's own command."""

from saanphaen.workflows.budget.monitoring.reports.models import ReportSchedule
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, record_reports
from saanphaen.workflows.budget.monitoring.reports.states import ReportSource
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.core.calendar.local_time import day_of
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ledger import funded_year


def report(uow, year, uid, on=None, **values):
    """Report on a project of a `funded_year`. `values` are fields of `NewReport`."""
    new = NewReport(year.projects[uid], on or day_of(uow.now), **{"source": ReportSource.FORM, **values})
    return record_reports(uow, year.id, [new])


def request_now(uow, year_id):
    """End a reporting period today, so that the next `run_due` opens its tasks."""
    uow.session.merge(ReportSchedule(year_id=year_id, period_end=day_of(uow.now), check_at=uow.now))


class ReportOffice(ActionOffice):
    """Opens fiscal year 2570 in its second quarter. The agency owns project 1, and nobody owns project 2."""

    def __init__(self, url, folder, rows=None):
        super().__init__(url, folder, opened=False)
        self.clock.set("2027-02-10T10:00:00+07:00")
        with self.engine.unit_of_work() as uow:
            self.year = funded_year(uow, self.unit, 2570, owner="TH-55-A1", rows=rows)

    def asked(self, day=None):
        """Return the open report tasks by role, after moving the clock to a day."""
        if day:
            self.clock.set(f"{day}T10:00:00+07:00")
        self.engine.run_due()
        tasks = self.engine.tasks(process_id="progress-report")
        by_role = {task.candidate_groups[0].partition("@")[0]: task for task in tasks}
        assert len(by_role) == len(tasks)
        return by_role

    def report(self, uid, by="planner", **values):
        with self.engine.unit_of_work(self.actor(by)) as uow:
            return report(uow, self.year, uid, **values)

    def status(self, project_id=1):
        with self.engine.unit_of_work() as uow:
            return reported_statuses(uow.session, [self.year.id], day_of(uow.now)).get(project_id)
