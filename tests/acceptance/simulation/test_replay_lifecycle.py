"""`saanphaen replay lifecycle` takes one province from its plan to the start of the next."""

import json
from contextlib import closing

from saanphaen.workflows import install
from saanphaen.workflows.budget.evaluation.next_plan import lessons_for
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.years import activities_of, find_year
from tests.support.budget.ledger import MILLION
from tests.support.command import Command

MAIN_STEPS = [
    ("provincial-plan", "announce"),
    ("committee-meeting", "sign_minutes"),
    ("action-plan", "announce"),
    ("follow-up-year", "record_act"),
    ("committee-meeting", "call_meeting"),
    ("partnership", "committee_decision"),
    ("committee-meeting", "sign_minutes"),
    ("partnership", "record_agreement"),
    ("partnership", "close_partnership"),
    ("progress-report", "report_progress"),
    ("project-change", "record_transfer"),
    ("follow-up-year", "record_settlement"),
    ("follow-up-year", "evaluate"),
    ("provincial-plan", "work_plan"),
]


def test_the_replay_runs_every_stage_and_leaves_a_balanced_year(database_url, tmp_path):
    command = Command("sqlite://", tmp_path)
    answer = command("replay", "lifecycle", "--json", "--database-url", database_url)

    assert answer.exit_code == 0, answer.output
    result = json.loads(answer.stdout)
    steps = result["steps"]
    remaining = ((one["process"], one["step"]) for one in steps)
    assert [one for one in MAIN_STEPS if one in remaining] == MAIN_STEPS
    assert steps == sorted(steps, key=lambda one: one["done"])
    reported = {one["done"][:7] for one in steps if one["step"] == "report_progress"}
    assert reported == {"2027-01", "2027-04", "2027-07", "2027-10"}
    running = {key for key, state in result["instances"].items() if state != "completed"}
    assert running == {"FY2571-NEW", "FY2571-NEW/TH-52"}
    assert result["audit"]["verified"]
    with closing(install.open_engine(database_url)) as engine, engine.reading() as read:
        year = find_year(read.session, "TH-52", 2570)
        position, activities = load_year_position(read.session, year.id), activities_of(read.session, year.id).values()
        assert position.balanced
        assert sum(one.requested - position.activity_or_pool(one.id).paid for one in activities) == MILLION
        assert [one.answer.used for one in lessons_for(read.session, "FY2571-NEW/TH-52")] == [True]
        assert not engine.incidents()
    assert command("replay", "lifecycle", "--database-url", database_url).exit_code != 0
