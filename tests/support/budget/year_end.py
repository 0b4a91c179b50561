"""A lone province whose fiscal year 2569 has just ended, and whose year 2570 is running."""

from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.project_changes.commands import send_change
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest, ProjectEdit
from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.project_changes import ChangeOffice

SPENT = {"paving": (3 * MILLION, MILLION), "lights": (2 * MILLION, 0), "weir": (0, 3 * MILLION)}


class YearEndOffice(ChangeOffice):
    def __init__(self, url, data_dir):
        super().__init__(url, data_dir, fiscal_year=2569)
        self.later = self.fund(2570)

    def fund(self, fiscal_year):
        with self.engine.unit_of_work() as uow:
            return funded_year(uow, self.unit, fiscal_year)

    def run(self, command, *arguments, by="planner", **options):
        with self.engine.unit_of_work(self.actor(by)) as uow:
            return command(uow, self.year_id, *arguments, **options)

    def spend(self, figures=SPENT, on=None):
        """Record (paid, committed) by activity uid."""
        budgets = self.money()
        with self.engine.unit_of_work() as uow:
            stored = activities_of(uow.session, self.year_id)
            lines = [
                NewLine(uid, budgets[uid], paid=paid, committed=committed, shares={stored[uid].id: budgets[uid]})
                for uid, (paid, committed) in figures.items()
            ]
            record_statement(uow, self.year_id, NewStatement("spending", on or day_of(uow.now), lines))

    def compensate(self, year, activity_id, amount):
        """Pay for a lapsed contract from a later year's paving."""
        cut = ProjectEdit("road", budgets={"paving": 6 * MILLION - amount})
        new = ProjectEdit(texts={"name": "ชดเชย"}, added=[("งวดสุดท้าย", amount)])
        with self.engine.unit_of_work(self.actor("planner")) as uow:
            return send_change(uow, ChangeRequest(year.id, [cut, new], "งบประมาณพับไป", compensates=activity_id))

    def go_to(self, day):
        self.clock.set(f"{day}T10:00:00+07:00")
