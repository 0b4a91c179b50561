"""The installation guide works as written, from an empty folder to the first tasks and October's staff changes.

No demo data, no shortcut: the commands of docs/administration/installation.md, the services by their own unit files, people at browsers.
"""

from __future__ import annotations

import datetime as dt
import json
import re
import shutil
from collections.abc import Callable, Iterator
from email.message import EmailMessage
from pathlib import Path

import pytest
from openpyxl import Workbook
from sqlalchemy import select

from saanphaen.engine import ProcessEngine, SystemClock
from saanphaen.web.core.config.settings_file import read_file
from saanphaen.workflows import install
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.appointments import record_departure
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.positions.successions import appoint_successor
from tests.acceptance.administration.installation import (
    ROOT,
    Installation,
    commands_of,
    finish_first_task,
    slips_of,
)
from tests.soak.harness.site import wait_for
from tests.support.clock import ManualClock
from tests.support.organization.enrolment import ENROLMENT, SET_UP, enrolment_form
from tests.support.servers.smtp_process import SmtpProcess, running_smtp_server
from tests.support.speedups.sampling import IN_FULL

# On a machine that is busy; alone it takes a minute.
pytestmark = [pytest.mark.timeout(1_200), pytest.mark.usefixtures("warm_starts")]
GOVERNOR = "governor@TH-52"
NEXT_PASSWORD = "กาดกองต้า ลำปาง 2570"
PLANNER, WRITER = "นางสาวแผน ดีงาม", "นายร่าง เขียนเก่ง"
STAFF = (
    ("ลำดับ", "ชื่อ - สกุล", "ตำแหน่ง", "หน่วยงาน", "อีเมล", "ตั้งแต่วันที่"),
    (1, "นายเก่า ครองเมือง", "ผู้ว่าราชการจังหวัดลำปาง", "จังหวัดลำปาง", "governor@lampang.example", "1 ต.ค. 2567"),
    (
        2,
        "นางสาวแผน ดีงาม",
        "นักวิเคราะห์นโยบายและแผนชำนาญการ",
        "กลุ่มงานยุทธศาสตร์และข้อมูลเพื่อการพัฒนาจังหวัด",
        "phaen@lampang.example",
        "1 ต.ค. 2566",
    ),
    (
        3,
        "นายร่าง เขียนเก่ง",
        "นักวิเคราะห์นโยบายและแผนปฏิบัติการ",
        "กลุ่มงานยุทธศาสตร์และข้อมูลเพื่อการพัฒนาจังหวัด",
        "rang@lampang.example",
        "๑ เม.ย. ๒๕๖๘",
    ),
    (4, "นางเกษตร ยั่งยืน", "นักวิชาการเกษตรชำนาญการ", "สำนักงานเกษตรจังหวัดลำปาง", "kaset@lampang.example", "1/10/2565"),
    (5, "นายใหม่ มาแทน", "รองผู้ว่าราชการจังหวัดลำปาง", "จังหวัดลำปาง", "deputy@lampang.example", "1 ต.ค. 2568"),
)
CYCLE = {
    "v:fiscal_year": "2571",
    "v:kind": "new_plan",
    "v:criteria": "announced",
    "v:plan_from": "2571",
    "v:plan_to": "2575",
    "v:cabinet_verb": "approve_with_observations",
    "v:notice_days": "3",
    "area": "NORTH",
    "act": "open",
}
CIRCULAR = {
    "v:document_number": "นร 1100/ว 1",
    "v:document_date:day": "15",
    "v:document_date:month": "12",
    "v:document_date:year": "2569",
    "v:basis": "มติ ก.น.บ.",
}


@pytest.fixture
def mail(tmp_path: Path) -> Iterator[SmtpProcess]:
    with running_smtp_server(tmp_path / "mail") as office:
        yield office


@pytest.fixture(params=["sqlite", "postgresql"] if IN_FULL else ["sqlite"])
def new_database(request: pytest.FixtureRequest, tmp_path: Path) -> Callable[[str], str]:
    """Make an address at which there is no database yet, or an empty one."""
    if request.param == "sqlite":
        return lambda name: f"sqlite:///{tmp_path / name}.db"
    postgres = request.getfixturevalue("postgres")
    return lambda _name: postgres.create_empty()


def _begin(site: Installation, database: str, mail: SmtpProcess) -> str:
    """Play the page's commands in their order; returns the code of the administrator's link."""
    page = list(commands_of("administration/installation.md"))
    is_server = database.startswith("postgresql")
    lines = [line.partition("saanphaen init --yes") for line in page if "saanphaen init --yes" in line]
    (begin,) = (
        f"{name}{rest}" for before, name, rest in lines if before.startswith("SAANPHAEN_DATABASE_URL=") == is_server
    )
    told = site.run(
        begin,
        "--units",
        str(site.units),
        SAANPHAEN_SITE_URL=f"http://127.0.0.1:{site.port}",
        SAANPHAEN_SMTP_URL=mail.url,
        SAANPHAEN_MAIL_FROM="saanphaen@lampang.example",
        **({"SAANPHAEN_DATABASE_URL": database} if is_server else {}),
    )
    assert "saanphaen init" in page
    again = site.run("saanphaen init")  # changes nothing, and nobody has used the first link yet
    first, second = (re.search(r"/begin#(\S+)", text) for text in (told, again))
    assert first is not None
    assert second is not None
    (services,) = [line for line in page if line.startswith("systemctl")]
    site.start(services)
    (backup,) = [line for line in page if line.startswith("saanphaen backup")]
    site.run(backup)
    assert "saanphaen doctor" in page
    _is_well(site)
    book = Workbook()
    for row in STAFF:
        book.active.append(row)
    book.save(site.folder / "staff.xlsx")
    imports = [line for line in page if line.startswith("saanphaen people import")]
    assert len(imports) == 2
    for line in imports:
        site.run(line)
    return second[1]


def test_from_an_empty_machine_to_the_first_tasks_and_to_october(
    tmp_path: Path, new_database: Callable[[str], str], mail: SmtpProcess
) -> None:
    database = new_database("first")
    with Installation(tmp_path / "site") as site:
        administrator = site.sign_in_by(_begin(site, database, mail))
        _add_an_authenticator(administrator)
        everybody = {"area": "TH-52", "who": "all", "way": "paper", "here_only": "1"}  # this site has no other address
        slips = slips_of(administrator.post("/users/invite", everybody))
        assert sorted(slips) == sorted(str(name) for _, name, *_rest in STAFF[1:])
        assert administrator.post("/cycles/new", CYCLE).status == 303

        planner, writer, agency = (site.sign_in_by(slips[name][0]) for name in (PLANNER, WRITER, "นางเกษตร ยั่งยืน"))
        assert finish_first_task(planner, CIRCULAR) == "บันทึกหลักเกณฑ์และปฏิทินที่ประกาศแล้ว"
        assert finish_first_task(writer, {"v:note": "มอบหมายแล้ว", "v:questions": "พื้นที่ปลูกข้าว"}) == "วางแผนงาน"
        wait_for(lambda: agency.task_ids("takeable"), "the task of the agency")
        assert finish_first_task(agency, {"v:summary": "120,000 ไร่", "v:source": "ทะเบียนเกษตรกร"}) == "ส่งข้อมูลให้จังหวัด"

        _set_a_forgotten_password(site, mail, "phaen@lampang.example")
        site.run("saanphaen backup everything.backup")
        backup = site.folder / "everything.backup"
    backup = _lose_the_machine_and_begin_anew(site, backup)
    if database.startswith("postgresql"):  # which was not lost, so that no backup has come into an empty place yet
        site, database = Installation(tmp_path / "elsewhere"), new_database("second")
        site.settings.write_text(f"SAANPHAEN_DATABASE_URL={database}\nSAANPHAEN_DATA_DIR={site.folder}\n", "utf-8")
        site.run(f"saanphaen restore {backup}")
    site.run("saanphaen audit verify")
    _october(read_file(site.settings).settings["SAANPHAEN_DATABASE_URL"].value)


def _lose_the_machine_and_begin_anew(site: Installation, backup: Path) -> Path:
    """Play the commands for a new machine, the first of which puts the settings back; returns where the backup is."""
    text = (ROOT / "docs" / "administration" / "backups.md").read_text("utf-8")
    (block,) = re.findall(r"^## Replace a lost machine\n.*?```console\n(.*?)```", text, re.MULTILINE | re.DOTALL)
    copy, restore, begin, start, first_backup = block.splitlines()
    media = site.folder.with_name("media")
    (media / "saanphaen").mkdir(parents=True)
    for path in (site.settings, site.folder / "anchors.pem"):
        shutil.copy(path, media / "saanphaen")
    there = Path(shutil.copy(backup, media / "last.backup"))
    database = read_file(site.settings).settings["SAANPHAEN_DATABASE_URL"].value
    site.folder.rename(site.folder.with_name("lost"))
    site.folder.mkdir()

    assert copy.startswith("cp -r /srv/copy/etc/saanphaen /etc/")  # The recovery drill runs this line on real paths.
    shutil.copytree(media / "saanphaen", site.folder, dirs_exist_ok=True)
    is_server = database.startswith("postgresql")  # which stands elsewhere, and is not lost
    restore, upgrade = restore.split(" && ")
    site.run(
        restore.replace("/srv/copy/var/backups/saanphaen/*.backup", str(there)), *(["--force"] if is_server else [])
    )
    site.run(upgrade)
    told = site.run(begin, "--units", str(site.units))
    assert "นายสมมติ ใจดี" in told
    assert "/begin#" not in told  # the administrator has a password already
    with site:
        site.start(start)
        site.run(first_backup)
        site.browser("phaen@lampang.example").sign_in(NEXT_PASSWORD)
        _is_well(site, but=["stuck"])  # the other provinces of the region have nobody yet
    return there


def _is_well(site: Installation, but=()) -> None:
    """Let the doctor find nothing but that site and backups are on this machine alone, where no timer is ours."""
    told = json.loads(site.run("saanphaen doctor --json", status=3))["checks"]
    warnings = [finding["check"] for finding in told if finding["status"] != "good"]
    # Whether the shipped holidays are about to run out depends on the day of the run; test_doctor.py covers that.
    assert [check for check in warnings if check != "calendar"] == [*but, "backups", "site_url", "nightly"]


def _add_an_authenticator(browser) -> None:
    """Set up the second factor that a new installation requires of its administrator."""
    assert browser.get("/tasks").location.startswith(ENROLMENT)
    assert browser.post(SET_UP, enrolment_form(browser.get(SET_UP).text)).status in {200, 303}
    assert browser.get("/tasks").status == 200


def _set_a_forgotten_password(site: Installation, mail: SmtpProcess, address: str) -> None:
    browser = site.browser(address)
    browser.get("/forgotten")
    before = len(mail.raw())
    assert browser.post("/forgotten", {"login": address}).status == 200
    codes: list[str] = []

    def came() -> bool:
        letters = [one for one in mail.messages() if address in str(one["To"])]
        codes[:] = [code for one in letters for code in re.findall(r"/begin#([\w-]+)", _text(one))]
        return bool(codes)

    wait_for(lambda: len(mail.raw()) > before and came(), "the letter with the link")
    site.sign_in_by(codes[-1], NEXT_PASSWORD)
    browser.sign_in(NEXT_PASSWORD)


def _text(letter: EmailMessage) -> str:
    body = letter.get_body(("plain",))
    return str(body.get_content()) if body is not None else ""


def _october(database: str) -> None:
    """In August a successor is prepared; on 1 October the new governor is in office, and a leaver's task is free."""
    year = SystemClock().now().year + 1  # the services of this test live in the present
    clock = ManualClock(f"{year}-08-16T02:00:00+00:00")
    october = dt.datetime(year, 9, 30, 17, tzinfo=dt.UTC)  # midnight in Bangkok
    engine = install.open_engine(database, clock=clock)
    try:
        with engine.unit_of_work() as uow:
            people = {person.name: person.id for person in uow.session.scalars(select(Person))}
            appoint_successor(
                uow.session,
                GOVERNOR,
                people["นายใหม่ มาแทน"],
                start=october,
                reason="เกษียณอายุ",
                actor=uow.actor,
                now=uow.now,
            )
            record_departure(uow.session, people[PLANNER], at=october, reason="โอนย้าย", actor=uow.actor)
        task = engine.tasks(candidate_groups=["province_strategy@TH-52"])[0]
        engine.claim(task.id, people[PLANNER])
        assert _governor(engine) == "นายเก่า ครองเมือง"

        clock.set(october)
        engine.run_due()

        assert _governor(engine) == "นายใหม่ มาแทน"
        assert engine.task(task.id).assignee is None
        assert engine.claim(task.id, people[WRITER]).assignee == people[WRITER]
    finally:
        engine.close()


def _governor(engine: ProcessEngine) -> str:
    with engine.reading() as read:
        (holder,) = holders_of(read.session, GOVERNOR, read.now)
        return holder.name
