"""Releases and concluded evaluations show the shared parts and statuses, also if they were stored without them."""

import datetime as dt
import re
from contextlib import closing

import orjson
from flask_babel import force_locale
from lxml import html

from saanphaen.web.budget.evaluation.labels import OUTCOMES
from saanphaen.web.budget.labels import EXCESSES, PARTS
from saanphaen.workflows.budget.evaluation.chapter import EXCESS_LABELS, OUTCOME_LABELS, PART_LABELS
from saanphaen.workflows.budget.evaluation.commands import conclude_evaluation
from saanphaen.workflows.budget.evaluation.queries import find_evaluation
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.releases.queries import current_release
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, record_reports
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from tests.support.budget.ledger import MILLION
from tests.support.budget.year_end import SPENT, YearEndOffice

SCOPE = EvaluationScope("TH-55", 2569, 2569)
EXPECTED_END = dt.date(2027, 3, 31)


def older_snapshot(content):
    snapshot = orjson.loads(content)
    activities = [activity for project in snapshot["projects"] for activity in project["activities"]]
    for money in (snapshot["outside"], *(activity["money"] for activity in activities)):
        money["returned_or_lapsed"] = money.pop("returned") + money.pop("lapsed")
    for project in snapshot["projects"]:
        del project["cancelled"]
        project["status"] = project.pop("milestone")
    snapshot["projects"][1].update(late=True, expected_end=EXPECTED_END)
    return orjson.dumps(snapshot).decode()


def shown(office):
    public = office.app.test_client().get("/p/TH-55/delivery/2569.json").json
    page = html.fromstring(office.browser("planner").get(f"/evaluations/{SCOPE.key}").text)
    return public, page.xpath("//tbody//@data-status"), page.xpath("//tfoot//*[@data-amount]/text()")


def test_a_lapsed_project_reads_the_same_in_both_formats(database_url, tmp_path):
    with closing(YearEndOffice(database_url, tmp_path)) as office:
        office.run(record_reports, [NewReport(2, dt.date(2026, 7, 1), percent=0, expected_end=EXPECTED_END)])
        office.spend(SPENT | {"weir": (0, 0)})
        office.run(settle_year)
        office.run(publish_year_progress)
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            conclude_evaluation(uow, SCOPE)
        public, statuses, amounts = shown(office)
        weir = public["projects"][1]
        assert (weir["project_status"], weir["expected_end"], weir["lapsed_baht"] * 100) == (
            "lapsed",
            None,
            4 * MILLION,
        )
        assert statuses == ["unreported", "lapsed", "not_funded"]
        assert amounts == ["12,000,000", "5,000,000", "1,000,000", "0", "6,000,000"]

        with office.engine.unit_of_work() as uow:
            release = current_release(uow.session, office.year_id)
            release.content = older_snapshot(release.content)
            evaluation = find_evaluation(uow.session, SCOPE)
            evaluation.figures, removed = re.subn(r',"status":"\w+"', "", evaluation.figures)
        assert removed == 4
        assert shown(office) == (public, statuses, amounts)

        with office.app.test_request_context(), force_locale("th"):
            assert {key: str(label) for key, label in (PARTS | EXCESSES).items()} == PART_LABELS | EXCESS_LABELS
            assert {key: str(label) for key, label in OUTCOMES.items()} == OUTCOME_LABELS
