"""The administrators' process pages list versions, and validate and deploy new ones."""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Iterator
from string import Formatter

import pytest
from flask_babel import force_locale
from flask_babel import gettext as _

from saanphaen.engine import InstanceState
from saanphaen.web.processes.text.findings import rules
from tests.support.engine.bpmn import process
from tests.support.processes.drafts import RISKS
from tests.support.web import DECIDE_FILE, DECIDE_FORM, GOVERNOR, Browser, Office, plan_diagram

ADMIN = "system_admin@TH"
NOTHING_NEW = "จึงไม่เกิดรุ่นใหม่"


@pytest.fixture
def office(sqlite_url: str) -> Iterator[Office]:
    """An office whose one administrator puts versions in force alone; four eyes have tests of their own."""
    office = Office(sqlite_url, single_administrator=True)
    yield office
    office.close()


def newest(office: Office) -> int:
    with office.engine.reading() as read:
        return read.deployments.latest("plan").id


# -- access ---------------------------------------------------------------------------------------------------------


def addresses(office: Office) -> list[str]:
    run, version = office.start().instance_id, newest(office)
    return [
        "/processes",
        f"/processes/{version}",
        f"/processes/{version}/history",
        f"/processes/{version}/diagram.bpmn",
        f"/processes/{version}/files/draft.form",
        "/processes/deploy",
        f"/processes/instances/{run}",
    ]


@pytest.mark.parametrize(("person", "status"), [("admin", 200), ("somchai", 403), ("wichai", 403), (None, 303)])
def test_only_an_administrator_opens_the_pages(office: Office, person: str | None, status: int) -> None:
    browser = office.browser(person)

    assert {browser.get(address).status_code for address in addresses(office)} == {status}


@pytest.mark.parametrize("person", ["somchai", "wichai"])
def test_only_an_administrator_changes_anything(office: Office, person: str) -> None:
    browser, run = office.browser(person), office.start().instance_id

    assert browser.deploy(("plan.bpmn", plan_diagram()), DECIDE_FILE).status_code == 403
    for act in ("suspend", "resume", "cancel"):
        assert browser.post(f"/processes/instances/{run}/{act}", {"reason": "x"}).status_code == 403
    assert office.engine.instance(run).state is InstanceState.ACTIVE


@pytest.mark.parametrize(
    "address", ["/processes/999", "/processes/instances/999", "/processes/instances/x", "/processes/1/files/x"]
)
def test_what_is_not_there_is_not_found(admin: Browser, address: str) -> None:
    assert admin.get(address).status_code == 404


# -- versions -------------------------------------------------------------------------------------------------------


def test_the_list_names_each_process_with_version_author_and_runs(office: Office, admin: Browser) -> None:
    office.start()
    office.start("plan:TH-51")

    page = admin.get("/processes").text

    assert "จัดทำแผน" in page
    assert "รุ่นที่ 1" in page
    assert "ระบบ (ใช้คำสั่ง)" in page
    assert "กำลังดำเนินการตามกระบวนการด้านล่าง 2 รายการ" in page


def test_an_installation_without_processes_is_told_what_to_do(office: Office, admin: Browser) -> None:
    with office.engine.unit_of_work() as uow:
        for table in ("bpm_task_name", "bpm_bundle_file", "bpm_process_definition"):
            uow.session.connection().exec_driver_sql(f"DELETE FROM {table}")

    assert "saanphaen deploy" in admin.get("/processes").text


def test_a_version_shows_diagram_steps_forms_and_runs(office: Office, admin: Browser) -> None:
    task = office.start()
    version = newest(office)

    page = admin.get(f"/processes/{version}").text

    assert f'data-diagram="/processes/{version}/diagram.bpmn"' in page
    assert "&#34;element&#34;: &#34;draft&#34;" in page  # a token where a task waits
    assert "ยกร่างแผน" in page
    page = admin.get(f"/processes/{version}/history").text
    assert "ชื่อแผน" in page  # what the form asks
    assert f"/processes/instances/{task.instance_id}" in page
    for count in ("2 แบบฟอร์ม", "3 ไฟล์ตามที่นำขึ้นใช้"):
        assert f"<summary>{count}</summary>" in page


def test_runs_are_listed_by_state_and_by_pages(office: Office, admin: Browser) -> None:
    runs = [office.start(f"plan:{number}").instance_id for number in range(27)]
    office.engine.cancel(runs[0], reason="เริ่มผิด")
    version = newest(office)

    first = admin.get(f"/processes/{version}/history").text
    second = admin.get(re.search(r'rel="next" href="([^"#]+)', first)[1].replace("&amp;", "&")).text  # type: ignore[index]
    ended = admin.get(f"/processes/{version}/history?state=cancelled").text

    assert f'/processes/instances/{runs[0]}"' not in first
    assert f'/processes/instances/{runs[0]}"' in second
    assert re.findall(r"/processes/instances/(\d+)", ended) == [runs[0]]
    assert admin.get(f"/processes/{version}/history?state=nonsense").status_code == 404


def test_files_come_back_as_they_were_deployed(office: Office, admin: Browser) -> None:
    version = newest(office)

    with office.engine.reading() as read:
        name, deployed = read.deployments.get(version).file, read.deployments.xml(version)
    answer = admin.get(f"/processes/{version}/files/{name}")
    shown = admin.get(f"/processes/{version}/diagram.bpmn")

    assert answer.data == deployed
    assert shown.data == deployed
    assert shown.mimetype == "application/xml"
    assert "attachment" in answer.headers["Content-Disposition"]
    assert json.loads(admin.get(f"/processes/{version}/files/decide.form").data) == DECIDE_FORM


# -- deploying ------------------------------------------------------------------------------------------------------


def test_a_version_shows_its_decision_tables_with_their_hit_policy_in_words(office: Office, admin: Browser) -> None:
    admin.deploy(("plan.bpmn", plan_diagram()), DECIDE_FILE, ("risks.dmn", RISKS.encode()))

    page = admin.get(f"/processes/{newest(office)}/history").text

    table = re.sub(r"<[^>]+>|\s+", " ", page[page.index('id="decisions-title"') :])
    assert "ใช้ค่ามากที่สุดจากกฎที่ตรงเงื่อนไข" in table
    cells = [
        "งบประมาณ",
        "budget",
        "is late",
        "คะแนน",
        "&gt; 1000",
        "ใดก็ได้",
        "3",
        "มติ ก.บ.ภ.",
        "ใดก็ได้",
        "ใช่",
        "2",
        "–",
    ]
    assert re.search(".*?".join(map(re.escape, cells)), table)
    assert "risk + 1" in page


def test_a_new_version_is_deployed_with_note_and_name_and_runs_keep_theirs(office: Office, admin: Browser) -> None:
    run = office.start().instance_id

    answer = admin.deploy(("plan.bpmn", plan_diagram()), DECIDE_FILE, note="ตัดขั้นยกร่าง", version_tag="2571-1")

    told, page = admin.get(answer.location).text, admin.get(f"/processes/{newest(office)}/history").text
    assert answer.status_code == 303
    assert "จัดทำแผน, รุ่นที่ 2" in told
    assert "ผู้ร่างอนุมัติเองคนเดียว" in told
    assert "ตัดขั้นยกร่าง" in page
    assert "2571-1" in page
    assert "ผู้ดูแล ระบบ" in page
    assert office.engine.instance(run).version == 1


def test_the_same_bytes_again_make_no_version_and_say_so(office: Office, admin: Browser) -> None:
    admin.deploy(("plan.bpmn", plan_diagram()), DECIDE_FILE)

    again = admin.deploy(("renamed.bpmn", plan_diagram()), DECIDE_FILE)

    assert NOTHING_NEW in admin.get(again.location).text
    with office.engine.reading() as read:
        assert read.deployments.latest("plan").version == 2


def test_a_version_is_taken_along_and_brought_in_again_whole(office: Office, admin: Browser) -> None:
    words = ("overdue.th.txt", "{{task}} ล่าช้า\n\n{{facts}}".encode())
    admin.deploy(("plan.bpmn", plan_diagram()), DECIDE_FILE, words)
    taken = admin.get(f"/processes/{newest(office)}/version.zip")
    admin.deploy(("plan.bpmn", plan_diagram("อื่น")), DECIDE_FILE)

    admin.deploy(("plan-2.zip", taken.data))
    refused = admin.deploy(("plan-2.zip", taken.data[:-30]))

    with office.engine.reading() as read:
        fourth, third, second, _first = read.deployments.find(process_id="plan")
        assert read.deployments.resources(fourth.id) == ["decide.form", "overdue.th.txt", "plan.bpmn"]
    assert fourth.bundle_hash == second.bundle_hash != third.bundle_hash
    assert refused.status_code == 422
    assert "เปิดเป็นไฟล์ ZIP ไม่ได้" in refused.text


def test_all_problems_are_told_at_once_in_thai_and_what_was_typed_is_kept(office: Office, admin: Browser) -> None:
    broken = (
        process("plan")
        .start()
        .user_task("decide", groups=GOVERNOR, form="missing")
        .exclusive("which")
        .flow_if("= outcome = ")
        .end("one")
        .at("which")
        .flow_if("= 1 +")
        .end("two")
        .xml()
    )

    answer = admin.deploy(("plan.bpmn", broken), note="ลองดู", version_tag="x1")

    assert answer.status_code == 422
    assert "ยังไม่ได้นำขึ้นใช้: มี 3 เรื่องที่ต้องแก้ไข" in answer.text
    assert "ไม่พบแบบฟอร์ม missing ในชุดที่ส่ง" in answer.text
    assert answer.text.count("เขียนไม่ถูกตรงตำแหน่งที่") == 2
    assert "ลองดู" in answer.text
    assert 'value="x1"' in answer.text
    assert "<strong>งานของคน</strong>" in answer.text  # the step without a name at which the form is missing
    with office.engine.reading() as read:
        assert read.deployments.latest("plan").version == 1


def test_what_validation_only_remarks_stands_on_the_page_of_the_version(office: Office, admin: Browser) -> None:
    plan = (
        process("plan")
        .start()
        .exclusive("which")
        .flow_if("= a")
        .user_task("decide", groups=GOVERNOR, form="decide")
        .end()
        .at("which")
        .flow_if("= b")
        .end("other")
        .xml()
    )

    answer = admin.deploy(("plan.bpmn", plan), DECIDE_FILE)

    assert answer.status_code == 303
    page = admin.get(f"/processes/{newest(office)}/history").text
    assert "ไม่มีเงื่อนไขใดเป็นจริงเมื่อ “a = false, b = false” แผนจะติดขัดที่นี่" in page
    assert "เป็นเพียงข้อสังเกต" in page


# -- two administrators at once -------------------------------------------------------------------------------------


@pytest.fixture
def busy_office(database_url: str) -> Iterator[Office]:
    office = Office(database_url, single_administrator=True)
    office.hire("wanida", "วนิดา พรหมมา", ADMIN)
    yield office
    office.close()


def at_once(office: Office, *, same: bool) -> list[str]:
    """Let two administrators deploy in the same moment; return the pages that they see then."""
    browsers = [office.browser("admin"), office.browser("wanida")]
    seen = newest(office)
    ready = threading.Barrier(2)
    pages: dict[int, str] = {}

    def deploy(number: int) -> None:
        content = plan_diagram() if same else plan_diagram(f"แผน {number}")
        ready.wait()
        answer = browsers[number].deploy(("plan.bpmn", content), DECIDE_FILE, seen=seen)
        assert answer.status_code == 303, answer.text
        pages[number] = browsers[number].get(answer.location).text

    threads = [threading.Thread(target=deploy, args=(number,)) for number in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(timeout=60)
    assert len(pages) == 2
    return [pages[0], pages[1]]


@pytest.mark.both_databases
def test_two_different_versions_at_once_are_both_deployed_and_the_later_hears_of_the_other(busy_office: Office) -> None:
    pages = at_once(busy_office, same=False)

    with busy_office.engine.reading() as read:
        versions = read.deployments.find(process_id="plan")
    assert [found.version for found in versions] == [3, 2, 1]
    assert {found.author for found in versions[:2]} == {"admin", "wanida"}
    deployed = sorted(re.search(r"แผน \d, รุ่นที่ (\d)", page)[1] for page in pages)  # type: ignore[index]
    assert deployed == ["2", "3"]
    later = next(page for page in pages if re.search(r"แผน \d, รุ่นที่ 3", page))
    assert re.search(r"(วนิดา พรหมมา|ผู้ดูแล ระบบ) ได้นำ .* รุ่นที่ 2 ขึ้นใช้", later)


@pytest.mark.both_databases
def test_the_same_bytes_at_once_make_one_version_and_both_are_told(busy_office: Office) -> None:
    pages = at_once(busy_office, same=True)

    with busy_office.engine.reading() as read:
        assert read.deployments.latest("plan").version == 2
    assert sorted(NOTHING_NEW in page for page in pages) == [False, True]
    assert sorted("จัดทำแผน, รุ่นที่ 2" in page for page in pages) == [False, True]


# -- runs -----------------------------------------------------------------------------------------------------------


# -- words ----------------------------------------------------------------------------------------------------------


def test_every_rule_of_validation_is_told_in_thai_with_all_its_facts(office: Office) -> None:
    def facts(text: str) -> set[str]:
        return {name for _literal, name, _spec, _conversion in Formatter().parse(text) if name}

    with office.app.test_request_context(), force_locale("th"):
        for rule in rules().values():
            for text in (rule.message, rule.remedy):
                thai = _(text)
                assert re.search("[ก-๙]", thai), text
                assert facts(thai) <= facts(text), text
