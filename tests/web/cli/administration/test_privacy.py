"""`saanphaen privacy`: exit status, messages, output files and the effect on the audit log."""

from __future__ import annotations

import datetime as dt
import json
import stat
from pathlib import Path

import pytest
from click.testing import CliRunner, Result
from sqlalchemy import update

from saanphaen.engine import SystemClock
from saanphaen.web.administration.privacy.inventory_page import as_markdown
from saanphaen.web.cli import cli
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.models import Person, PositionAppointment
from tests.support.plans.drafting import LAMPANG, open_drafting

PERSON = "demo-th52-planner"


@pytest.fixture
def database(drafting_template: Path, tmp_path: Path) -> Path:
    """A plan at its draft, whose planner has left since."""
    product = open_drafting(drafting_template, tmp_path)
    with product.engine.unit_of_work() as uow:
        ended = update(PositionAppointment).where(PositionAppointment.person_id == PERSON)
        uow.session.execute(ended.values(valid_to=uow.now, ended_by="x", end_reason="ย้าย"))
    product.close()
    return tmp_path / "drafting.db"


def run(database: Path, *arguments: str, answer: str | None = None) -> Result:
    environment = {"DATABASE_URL": f"sqlite:///{database}", "SAANPHAEN_DATA_DIR": str(database.parent / "data")}
    return CliRunner().invoke(cli, list(arguments), env=environment, input=answer)


def name_in(database: Path) -> str:
    engine = open_engine(f"sqlite:///{database}")
    with engine.reading() as read:
        name = read.session.get_one(Person, PERSON).name
    engine.close()
    return name


def test_everything_of_a_person_is_written_to_a_file_for_nobody_else(database: Path, tmp_path: Path) -> None:
    out = tmp_path / "person.json"

    done = run(database, "privacy", "export", PERSON, "--out", str(out), "--reason", "หนังสือที่ 12")

    assert done.exit_code == 0, done.output
    told = json.loads(out.read_text("utf-8"))
    assert told["name"] == name_in(database)
    assert told["tables"]["web_privacy_act"]["rows"][0]["reason"] == "หนังสือที่ 12"
    assert stat.S_IMODE(out.stat().st_mode) == 0o600
    assert "password_hash" not in out.read_text("utf-8")


def test_taking_out_shows_first_asks_and_leaves_a_trail_that_verifies(database: Path) -> None:
    name = name_in(database)
    asked = run(database, "privacy", "anonymise", PERSON, "--reason", "คำขอ", answer="n\n")
    assert asked.exit_code == 1
    assert "org_person" in asked.output
    assert name_in(database) == name

    done = run(database, "privacy", "anonymise", PERSON, "--reason", "คำขอ", "--yes")

    assert done.exit_code == 0, done.output
    assert name_in(database).startswith("[บุคคล ")
    verified = run(database, "audit", "verify")
    assert verified.exit_code == 0, verified.output


@pytest.mark.parametrize(
    ("arguments", "told"),
    [
        (("anonymise", "nobody", "--reason", "x", "--yes"), "Expected a person of the organisation"),
        (("anonymise", "demo-th52-governor", "--reason", "x", "--yes"), "Expected somebody who has left"),
        (("anonymise", PERSON, "--reason", " ", "--yes"), "Expected a reason"),
        (("export", "nobody", "--out", "nobody.json"), "Expected a person of the organisation"),
        (("anonymise", "นายไม่มี ในระบบ", "--named", "--reason", "x", "--yes"), "nothing is left"),
    ],
)
def test_what_cannot_be_done_is_refused_in_one_line(database: Path, arguments: tuple[str, ...], told: str) -> None:
    refused = run(database, "privacy", *arguments)

    assert refused.exit_code == 1
    assert told in refused.output
    assert "Traceback" not in refused.output
    assert not Path("nobody.json").exists()


def test_a_reason_must_be_given(database: Path) -> None:
    assert run(database, "privacy", "anonymise", PERSON, "--yes").exit_code == 2


def test_a_purge_changes_nothing_unless_it_is_asked_to(database: Path) -> None:
    looked, swept = run(database, "privacy", "sweep"), run(database, "privacy", "sweep", "--apply")

    assert (looked.exit_code, swept.exit_code) == (0, 0)
    assert "over its time" in looked.output
    assert "removed" in swept.output


def test_the_inventory_is_written_as_a_table(database: Path) -> None:
    assert run(database, "privacy", "inventory").output.strip() == as_markdown().strip()


def test_the_plan_goes_on_after_its_planner_was_taken_out(database: Path, tmp_path: Path) -> None:
    run(database, "privacy", "anonymise", PERSON, "--reason", "คำขอ", "--yes")

    (tmp_path / "again").mkdir()
    product = open_drafting(database, tmp_path / "again")

    assert "draft" in product.open(LAMPANG)
    product.close()


def test_a_copy_from_a_restore_goes_after_30_days_or_with_an_anonymisation(database: Path) -> None:
    now = SystemClock().now()
    old, recent = (Path(f"{database}.before-restore-{now - dt.timedelta(days):%Y%m%dT%H%M%S.%fZ}") for days in (31, 1))
    for copy in (old, recent):
        copy.write_text(name_in(database))

    run(database, "privacy", "sweep", "--apply")
    assert (old.exists(), recent.exists()) == (False, True)
    done = run(database, "privacy", "anonymise", PERSON, "--reason", "คำขอ", "--yes")

    assert (recent.name in done.output, recent.exists()) == (True, False)


def test_the_operator_is_asked_about_a_doubtful_passage_even_with_yes(database: Path) -> None:
    name = name_in(database)
    engine = open_engine(f"sqlite:///{database}")
    with engine.unit_of_work() as uow:
        ended = update(PositionAppointment).where(PositionAppointment.person_id == PERSON)
        uow.session.execute(ended.values(end_reason=f"{name}ย้าย"))
    engine.close()
    arguments = ("privacy", "anonymise", PERSON, "--reason", "คำขอ", "--yes")

    assert (run(database, *arguments).exit_code, name_in(database)) == (1, name)
    done = run(database, *arguments, answer="y\n")

    assert (done.exit_code, "<<ย้าย" in done.output, name_in(database) == name) == (0, True, False)
