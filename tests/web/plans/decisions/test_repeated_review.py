"""A plan that is reviewed again has the correct files, meeting, circular and notifications."""

from __future__ import annotations

import io

import pytest
from lxml import html

from saanphaen.workflows.core.typed_values.meeting_numbers import meeting_number
from tests.acceptance.story import A_PDF, LETTER
from tests.support.pages.page_text import text_of
from tests.support.plans.cluster_inputs import bodies
from tests.support.plans.decisions import BOTH, about
from tests.support.plans.reviewing_bodies import MEETING, ReviewStory, fields_of
from tests.support.product import NESDC
from tests.support.speedups.scenario_cache import cached_scenario_step

__all__ = ["bodies"]

CABINET = "cabinet@TH"
SUMMARY = "//*[@data-error-summary]"
BY_19_MARCH = {"v:fix_by:day": "19", "v:fix_by:month": "3", "v:fix_by:year": "2569"}


@cached_scenario_step
def before_cabinet(bodies: ReviewStory, *more: str) -> None:
    bodies.open_cycle(*more, *BOTH)
    for unit in BOTH:
        bodies.to_review(unit)
        bodies.do("screen", {}, "approve", plan=unit)
    if more:
        bodies.do("close_intake", {}, "close")
    bodies.body("regional_review", "agree")
    bodies.body("policy_resolution", "agree")


def attach(bodies: ReviewStory, unit: str, name: str, role: str) -> None:
    sent = {"role": role, "keep": "", "file": (io.BytesIO(A_PDF + b"%" + name.encode()), name)}
    assert bodies.browser(f"province_strategy@{unit}").post(f"/plans/{bodies.key(unit)}/files", sent).status_code == 303


def messages(bodies: ReviewStory, office: str) -> list[str]:
    bodies.engine.run_due()
    page = html.fromstring(bodies.browser(office).get("/notifications").text)
    return [" ".join(link.text_content().split()) for link in page.xpath("//a[@data-row-link]")]


def test_answers_reach_cabinet_with_their_files_and_each_decision_keeps_its_meeting_and_circular(
    bodies: ReviewStory,
) -> None:
    before_cabinet(bodies)
    task = bodies.task("cabinet_resolution")
    bodies.post(task, "/claim", {})
    form = bodies.page(task).text
    assert "หน่วยงานจะไม่ได้รับงานชี้แจง" in text_of(form, "//*[textarea[@name='v:outcomes:s0:comment']]")
    assert "ส่งกลับแก้ไข, เลื่อน, ไม่เห็นชอบ" in text_of(form, "//*[textarea[@name='v:outcomes:s0:comment']]/label")
    said = {"v:outcomes:s0:decision": "defer", "v:outcomes:s1:decision": "reject", "v:meeting_no": "๓/๒๕๖๙"}
    said = MEETING | BY_19_MARCH | said | {f"v:outcomes:s{row}:comment": "แหล่งเงิน" for row in (0, 1)}
    assert bodies.insist(task, bodies.send(task, said), said).status_code == 303

    answers = {
        "TH-50": ("answer_postponement", {"v:comment": "ใช้เงินกู้ ตามหนังสือที่แนบ"}),
        "TH-52": ("answer_rejection", {"v:outcome": "object", "v:comment": "ไม่ซ้ำซ้อน ตามหนังสือที่แนบ"}),
    }
    for unit, (element, answer) in answers.items():
        task = bodies.task(element, unit)
        assert fields_of(bodies.page(task), "/files")["role"] == "attachment"
        attach(bodies, unit, f"หนังสือ {unit}.pdf", "attachment")
        attach(bodies, unit, "เล่มใหม่.pdf", "plan")
        asked = bodies.send(task, answer)
        assert "ที่ประชุมจะไม่เห็นไฟล์ เล่มใหม่.pdf เพราะ" in text_of(asked.text, SUMMARY)
        assert bodies.insist(task, asked, answer).status_code == 303
        attach(bodies, unit, "ส่งตามมา.pdf", "attachment")

        (dossier,) = html.fromstring(bodies.page(about(bodies, "cabinet_resolution", unit)).text).xpath(
            "//form//*[@class='dossier']"
        )
        files = {link.text: link.get("href") for link in dossier.xpath("./dd[1]//li/a")}
        assert set(files) == {"แผน.pdf", f"หนังสือ {unit}.pdf", "ส่งตามมา.pdf"}
        assert answer["v:comment"] in dossier.text_content()
        with bodies.browser(CABINET).get(files[f"หนังสือ {unit}.pdf"]) as read:
            assert read.data.endswith(f"หนังสือ {unit}.pdf".encode())

    task, other = (about(bodies, "cabinet_resolution", unit) for unit in BOTH)
    bodies.post(other, "/claim", {})
    bodies.post(task, "/agenda", {"other": other.id})
    assert [text for text in messages(bodies, CABINET) if "ยกเลิกแล้ว" in text] == []
    assert [one for one in messages(bodies, CABINET) if one.endswith("ทุกแผนยังรอการพิจารณาตามเดิม")]
    task = bodies.task("cabinet_resolution")
    said = MEETING | {f"v:outcomes:s{row}:decision": "approve" for row in (0, 1)}
    for same in ("3/2569", "๐๓/๒๕๖๙"):
        asked = bodies.post(task, "/complete", fields_of(bodies.page(task)) | said | {"v:meeting_no": same})
        assert "การประชุมครั้งที่ 3/2569 มีมติเรื่องแผนพัฒนาจังหวัดเชียงใหม่" in text_of(asked.text, SUMMARY)
    assert bodies.post(task, "/complete", fields_of(asked) | said | {"v:meeting_no": "๔/๒๕๖๙"}).status_code == 303
    bodies.do("circulate", LETTER)

    listed = html.fromstring(bodies.browser(NESDC).get(f"/cycles/{bodies.cycle}/decisions?body=cabinet").text)
    meetings = [one.text_content() for one in listed.xpath("//*[@data-meeting][.//a]")]
    assert [(one.count("4/2569"), one.count("หนังสือเวียน")) for one in meetings] == [(2, 2), (0, 0)]


def test_a_cluster_hears_of_a_meeting_once_and_a_unit_reads_its_remarks(bodies: ReviewStory) -> None:
    before_cabinet(bodies, "NU1")
    remarks = {"decision": "approve_with_observations", "observations": "ค่าฐาน\nแหล่งน้ำ\nแผนภาค\nงบ\nป่าไม้"}
    bodies.body("cabinet_resolution", "approve", TH_50=remarks, TH_52={"decision": "return", "comment": "งบไม่ตรง"})

    cluster = [one for one in messages(bodies, "cluster_office@NU1") if "ในกลุ่มของท่านแล้ว 2 แผน" in one]
    assert ["ท่านไม่ต้องดำเนินการใด" in one for one in cluster] == [False, True, True]
    assert "เชียงใหม่ “อนุมัติโดยมีข้อสังเกต” · ลำปาง “ส่งกลับแก้ไข” (เหตุผล: งบไม่ตรง)" in cluster[0]
    assert len([one for one in messages(bodies, "cluster_office@NU1") if "คณะรัฐมนตรี" in one]) == 1
    (own,) = (one for one in messages(bodies, "province_strategy@TH-50") if "คณะรัฐมนตรี" in one)
    assert own.endswith("5 ข้อ “ค่าฐาน” “แหล่งน้ำ” “แผนภาค” และอีก 2 ข้อ โดยต้องตอบในแผนประจำปีงบประมาณ พ.ศ. 2571")
    office = bodies.browser("cluster_office@NU1")
    (link,) = html.fromstring(office.get("/notifications").text).xpath("//a[contains(., 'งบไม่ตรง')]/@href")
    assert "งบไม่ตรง" in text_of(office.get(link, follow_redirects=True).text, "//*[@data-meeting]")


def test_who_answers_remarks_of_a_postponement_is_asked_about_a_draft_too(bodies: ReviewStory) -> None:
    before_cabinet(bodies)
    bodies.body("cabinet_resolution", "approve", TH_52={"decision": "defer", "comment": "รอ", "observations": "งบ"})
    attach(bodies, "TH-52", "เล่มใหม่.pdf", "plan")
    task = bodies.task("answer_postponement", "TH-52")
    bodies.post(task, "/claim", {})
    (row,) = (name.removesuffix("how") for name in fields_of(bodies.page(task)) if name.endswith(":how"))
    said = {f"{row}how": "answered", f"{row}proof": "ตามที่แนบ"}

    asked = bodies.send(task, said)

    assert text_of(asked.text, SUMMARY).count("ที่ประชุมจะไม่เห็นไฟล์ เล่มใหม่.pdf") == 1
    sent = bodies.insist(task, asked, said)
    assert sent.status_code == 303, text_of(sent.text, SUMMARY)


@pytest.mark.parametrize(
    ("typed", "kept"), [("๑/๒๕๗๐", "1/2570"), ("01/2570", "1/2570"), ("พิเศษ๒/2569", "พิเศษ 2/2569"), ("นัดแรก", "นัดแรก")]
)
def test_a_meeting_has_one_number(typed: str, kept: str) -> None:
    assert meeting_number(typed) == kept
