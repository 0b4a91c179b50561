"""Provinces offer projects to their cluster without JavaScript: on time, again, late or after the cluster's end."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import select, update

from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.checks.findings import list_open_findings
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Money, Place
from saanphaen.workflows.plans.content.similarity import duplicate_search
from saanphaen.workflows.plans.content.similarity.duplicate_search import DuplicateSearchRunner
from saanphaen.workflows.plans.documents.forms import fill_forms
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.editions.lifecycle import get_document, get_edition, seal_edition
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import EditionState
from tests.support.command import Command
from tests.support.pages.flashed import refusal_keeps
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.offers import CLUSTER, CYCLE, FIRE, LAMPANG, LAMPHUN, ROAD, SEEKING, PlanDrafters
from tests.support.plans.printing import SEALED
from tests.support.plans.writing import form_in
from tests.support.product import Product

OFFERING = "เสนอโครงการแล้ว และยังเสนอเพิ่มได้"
STATES, SUMMARY = "//*[@data-offers]//@data-offer-state", "//*[@data-error-summary]"


def refusal(answer: tuple[int, str]) -> tuple[int, str]:
    return answer[0], " ".join(html.fromstring(answer[1]).xpath(SUMMARY)[0].text_content().split())


def refuses(answer: tuple[int, str], status: int, words: str) -> bool:
    assert (refusal(answer)[0], words in refusal(answer)[1]) == (status, True), refusal(answer)
    return True


@pytest.fixture
def sides(database_url: str, tmp_path: Path) -> Iterator[tuple[PlanDrafters, PlanDrafters, PlanDrafters]]:
    product = Product(database_url, tmp_path)
    product.open_cycle(["NU1", "TH-51", "TH-52"])
    yield (
        PlanDrafters(product, CLUSTER, "cluster_office"),
        *(PlanDrafters(product, key, "province_strategy") for key in (LAMPANG, LAMPHUN)),
    )
    product.close()


def test_provinces_offer_while_they_write_and_read_what_the_cluster_makes_of_each(
    sides: tuple[PlanDrafters, PlanDrafters, PlanDrafters],
) -> None:
    cluster, lampang, lamphun = sides
    fire, road = lampang.write(FIRE, "5208", 1_000_000), lampang.write(ROAD, "5206", 5_000_000)
    lampang.write("โครงการที่ยังไม่เปิดเผย", "5206", 7_000)
    its_fire = lamphun.write(f"{FIRE} บ้านก้อ", "5104", 2_000_000)

    assert refuses(lampang.send(lampang.offers, {"note": "ไฟข้ามจังหวัด"}), 422, "โปรดทำเครื่องหมาย")
    refused = lampang.send(lampang.offers, {"uid": fire, "note": " "})
    assert refuses(refused, 422, "ประโยชน์ร่วม")
    assert html.fromstring(refused[1]).xpath("//input[@name='uid'][@checked]/@value") == [fire]
    second = lampang.offer(fire, road, province=["TH-58", "TH-90"])
    first, third = second - 1, lamphun.offer(its_fire)
    assert lamphun.offer(its_fire) == third, "the same twice is sent once"
    lampang.ask_for(fire, 9_000_000)
    assert len(lampang.reads("//*[@data-offers]//*[@data-changed]")) == 1
    assert cluster.inputs() == [("ลำพูน", OFFERING, [f"{FIRE} บ้านก้อ"]), ("ลำปาง", OFFERING, [FIRE, ROAD])]
    assert "จังหวัดลำปางเสนอโครงการ 2 โครงการ" in cluster.told()
    assert (cluster.reads(SEEKING), cluster.reads(SEEKING, first)) == (["ready"], ["ready"]), "few offers need no job"
    assert ("ยังไม่เปิดเผย" in cluster.reads("//main")[0], len(cluster.reads("//*[@data-alike]"))) == (False, 2)
    assert lamphun.browser.get(f"{lamphun.offers}/{first}").status_code == 404
    assert lampang.send(f"{lampang.offers}/{first}", {"outcome": "taken", "reason": "รับเอง"})[0] == 404
    sides_of_money = "//*[@data-duplicate='elsewhere']//tr[th='รวม (บาท)']/td"
    assert cluster.reads(sides_of_money, first) == ["1,000,000", "2,000,000"], "as it was sealed"

    assert refuses(cluster.answer(first, "taken", " "), 422, "เหตุผล")
    assert refuses(cluster.answer(first, ""), 422, "โปรดเลือกผลการพิจารณา")
    assert cluster.answer(first, "taken")[0] == 303
    (shared,) = (one.uid for one in cluster.content().every(Project))
    assert refuses(cluster.answer(first, "merged", into=shared), 422, "ยังอยู่ในแผน")
    for side, key, form in ((cluster, CLUSTER, "กจ"), (lampang, LAMPANG, "จ")):
        for page, path in (
            (f"/projects/{shared if side is cluster else fire}", "//legend"),
            ("?tab=documents", "//*[@data-papers]/a"),
        ):
            assert f"แบบ {form}.1" in " ".join(
                html.fromstring(side.browser.get(f"/plans/{key}{page}").text).xpath(f"{path}//text()")
            )
    assert cluster.reads("//*[@data-own-copy]//a/@href | //select[@id='into']", first) == [
        f"/plans/{CLUSTER}/projects/{shared}/overview"
    ]
    assert cluster.reads("//*[@id='into']/option[@value != '']", third) == [
        f"{FIRE} (ลำปาง · แม่ฮ่องสอน · 1,000,000 บาท)"
    ]
    assert "ครบทุกโครงการแล้ว" in lamphun.reads("//*[@id='offering']")[0]
    _merged_and_declined(cluster, lamphun, third, shared)
    refused = cluster.answer(third, "merged", "แนวเดียวกัน")
    assert refuses(refused, 422, "โปรดเลือกโครงการ")
    assert "แนวเดียวกัน</textarea>" in refused[1]
    assert cluster.answer(third, "merged", "แนวเดียวกัน", into=shared)[0] == 303
    assert cluster.answer(second, "declined", "อยู่ในจังหวัดเดียว")[0] == 303
    assert refuses(cluster.answer(second, "taken", turn="0"), 409, "ระหว่างนี้")
    assert refuses(cluster.answer(first, "declined"), 422, "ยังอยู่ในแผน"), "another offer is merged into it"
    assert lampang.withdraw(second, reason="")[0] == 422
    assert (lampang.reads(STATES), lampang.reads("//*[@data-reason]")[1]) == (
        ["taken", "declined"],
        "เหตุผล: อยู่ในจังหวัดเดียว",
    )
    whence = "(โครงการของกลุ่มจังหวัดดังกล่าวรับมาจากจังหวัดลำปาง)"
    assert f"รวม “{FIRE} บ้านก้อ” เข้ากับโครงการของกลุ่มจังหวัดชื่อ “{FIRE}” แล้ว {whence}" in lamphun.told()
    assert lamphun.reads("//*[@data-into-from]/..", third) == [f"รวมเข้ากับโครงการของกลุ่มจังหวัด: {FIRE} {whence}"]
    assert "แนวเดียวกัน" in lamphun.told()
    link = fetch_texts(lamphun.browser, "/notifications", "//main//a[contains(., 'เข้ากับ')]/@href")[0]
    assert lamphun.browser.get(link).location == f"{lamphun.offers}/{third}"

    assert (cluster.reads("//*[@data-left]", third), cluster.strays()) == ([], 0)
    page, listed = f"/plans/{CLUSTER}/projects/{shared}", f"/plans/{CLUSTER}/projects"
    assert [one.body.places for one in cluster.content().parts(shared, Activity)] == [(), (Place(area="5104"),)]
    assert fetch_texts(cluster.browser, listed, "//*[@data-serves]") == ["จังหวัดที่ได้รับประโยชน์: ลำพูน · ลำปาง · แม่ฮ่องสอน"]
    cluster.browser.post(
        page, form_in(cluster.browser.get(page), shared) | {"province.TH-50": "1", "province.TH-58": ""}
    )
    assert fetch_texts(cluster.browser, page, "//*[@id='project-served'] | //*[@id='sum-all']") == [
        "จังหวัดที่ได้รับประโยชน์: เชียงใหม่ · ลำพูน · ลำปาง",
        "3,000,000",
    ]
    assert len(fetch_texts(cluster.browser, page, "//*[@data-held]/a")) == 2
    assert fetch_texts(cluster.browser, page, "//*[@data-whose]") == ["เสนอโดยจังหวัดลำปาง", "เสนอโดยจังหวัดลำพูน"]
    assert [one for one in _brief(cluster.content()) if "เสนอโดย" in one or "ได้รับประโยชน์" in one] == [
        "จังหวัดที่ได้รับประโยชน์: จ.เชียงใหม่ จ.ลำพูน จ.ลำปาง",
        "เสนอโดย: จ.ลำปาง",
        "เสนอโดย: จ.ลำพูน",
    ]

    anew = lampang.offer(fire)
    assert cluster.reads("//*[@data-again]/../input/@value", anew) == ["taken"]
    assert (cluster.answer(anew, "taken")[0], cluster.content().money()) == (303, {2028: 1_100_000_000})
    with lamphun.product.engine.unit_of_work(lamphun.actor) as uow:
        (old,) = queries.working_copy(uow, LAMPHUN).parts(its_fire, Activity)
        commands.remove(uow, LAMPHUN, old.uid, revision=old.revision)
        commands.add(uow, LAMPHUN, Activity(money=(Money(year=2029, satang=500),)), parent=its_fire)
    assert cluster.answer(lamphun.offer(its_fire), "merged")[0] == 303
    assert cluster.content().money() == {2028: 900_000_000, 2029: 500}, "what the offer has no more is gone"
    assert cluster.reads("//*[@data-outdated] | //form[.//*[@name='outcome']]", f"{first}?revision=this") == [
        "เปิดข้อเสนอฉบับปัจจุบัน"
    ]
    assert not cluster.reads("//*[@data-outdated]", first)
    task = cluster.product.task(LAMPANG, "cluster_input").id
    lampang.browser.post(f"/tasks/{task}/claim")
    assert fetch_texts(lampang.browser, f"/tasks/{task}", "//textarea[contains(@name, 'projects')]") == [
        f"{FIRE} {ROAD}"
    ]
    assert fetch_texts(lampang.browser, f"/tasks/{task}", "//a[@data-offer]/@href") == [lampang.offers]
    _late(cluster, lampang, lamphun, road)


def _brief(content: Content) -> list[str]:
    (sheet,) = fill_forms(file_of_items(content.frame, content.items.values()), SEALED, DocumentStyle()).briefs
    return [line.strip() for table in sheet.tables for row in table.rows for line in row[-1].text.splitlines()]


def _merged_and_declined(cluster: PlanDrafters, lamphun: PlanDrafters, offer: int, shared: str) -> None:
    def stands() -> tuple[object, ...]:
        return cluster.content().money(), cluster.content().every(Project)[0].body.provinces

    before, address = stands(), f"{cluster.offers}/{offer}"
    assert cluster.send(address, {"outcome": "merged", "reason": "ซ้ำกัน", "into": shared})[0] == 303
    assert (len(lamphun.reads("//*[@data-bare]")), "ไม่นำกิจกรรมหลักและงบประมาณ" in lamphun.told()) == (1, True)
    assert (cluster.answer(offer, "declined")[0], stands()) == (303, before)
    cluster.answer(offer, "merged", into=shared)
    assert (lamphun.reads("//*[@data-bare]"), stands()[0]) == ([], {2028: 300_000_000})
    whole, other = stands(), cluster.write(ROAD, "5206", 0)
    for outcome, into, with_parts, expected in (
        ("merged", shared, "", (before[0], whole[1])),
        ("merged", shared, "", (before[0], whole[1])),
        ("merged", shared, "1", whole),
        ("merged", shared, "1", whole),
        ("merged", other, "", before),
        ("merged", other, "1", (whole[0], before[1])),
        ("merged", shared, "", (before[0], whole[1])),
        ("taken", "", "1", (whole[0], before[1])),
    ):
        cluster.product.clock.advance(seconds=5)
        said = {"outcome": outcome, "reason": "ทบทวน", "into": into, "with_parts": with_parts}
        said = {name: value for name, value in said.items() if value}
        turn = form_in(cluster.browser.get(address), address)["turn"]
        assert (cluster.browser.post(address, said | {"turn": turn}).location, stands()) == (cluster.offers, expected)
        opens = form_in(cluster.browser.get(address), address)
        assert {name: opens[name] for name in ("outcome", "reason", "into", "with_parts") if opens.get(name)} == said
        assert (cluster.reads("//*[@data-again]", offer), len(lamphun.reads("//*[@data-bare]"))) == ([], not with_parts)
    for project in cluster.content().every(Project)[1:]:
        _remove(cluster, project.uid)
    assert (cluster.answer(offer, "merged", into=shared)[0], stands()) == (303, whole)
    assert (cluster.answer(offer, "declined")[0], stands()) == (303, before)
    cluster.answer(offer, "merged", into=shared)
    its = cluster.content().parts(shared, Activity)[1]
    cluster.product.clock.advance(seconds=5)
    with cluster.product.engine.unit_of_work(cluster.actor) as uow:
        commands.change(uow, CLUSTER, its.uid, replace(its.body, name="งานที่แก้"), revision=its.revision)
    assert cluster.answer(offer, "merged", "แก้เพียงเหตุผล")[0] == 303
    assert (cluster.reads("//*[@data-left]", offer), cluster.strays()) == ([], 0)
    for outcome in ("merged", "merged", "declined"):
        cluster.product.clock.advance(seconds=5)
        unticked = form_in(cluster.browser.get(address), address) | {"outcome": outcome}
        unticked.pop("with_parts", None)
        left = fetch_texts(
            cluster.browser, cluster.browser.post(address, unticked).location, "//*[@data-left]//*[self::a or self::li]"
        )
        assert left == [FIRE, "งานที่แก้"], "the edited text stays, without its money"
        assert (cluster.reads("//*[@data-left]//li", offer), cluster.strays()) == (left[1:], 1)
        assert cluster.reads("//*[@data-again]/../input/@value", offer) == ["merged"], "it would replace what stays"
    cluster.answer(offer, "taken")
    assert (cluster.reads("//*[@data-left]//li", offer), cluster.strays()) == (left[1:], 1)
    _remove(cluster, cluster.content().every(Project)[1].uid)


def _late(cluster: PlanDrafters, lampang: PlanDrafters, lamphun: PlanDrafters, road: str) -> None:
    product = cluster.product
    product.act(LAMPANG, "cluster_input", {"projects": FIRE, "summary": "ไฟข้ามจังหวัด"})
    product.act(CLUSTER, "close_gathering")
    assert len(lampang.reads("//*[@data-late]")) == 1
    assert cluster.inputs() == [("ลำพูน", "ได้รับแล้ว", [f"{FIRE} บ้านก้อ"]), ("ลำปาง", "ได้รับแล้ว", [FIRE])]
    assert (
        "ได้รับครบทุกจังหวัด"
        in fetch_texts(cluster.browser, f"/tasks/{product.task(CLUSTER, 'consolidate').id}", "//main")[0]
    )
    assert ("ปิดรับข้อมูล" in lamphun.told(), cluster.reads("//*[@data-silent]")) == (False, [])
    consolidating = f"/tasks/{product.task(CLUSTER, 'consolidate').id}"
    assert fetch_texts(cluster.browser, consolidating, "//*[@data-inputs]//@data-offer-state") == ["merged", "taken"]
    assert fetch_texts(lampang.browser, f"/plans/{LAMPANG}/projects", "//tr//@data-offer-state") == ["taken"], (
        "not the declined"
    )
    assert lampang.reads("//@data-mark") == ["cluster"]
    for side, form in ((cluster, "กจ"), (lampang, "จ")):
        offered = fetch_texts(
            side.browser, f"/plans/{side.key}?tab=documents", "//*[@id='upload-role']/*[@value='forms']"
        )
        assert offered == [f"แบบ {form}.1 และแบบ {form}.1-1"]
    late, later = lampang.offer(road), lampang.offer(lampang.write("โครงการตลาดร่วม", "5201", 3_000))
    assert product.open(CLUSTER) == ["consolidate", "settle_addendum"], "one task settles both"
    assert lampang.withdraw(later)[0] == 303
    assert lampang.reads(STATES) == ["taken", "late", "withdrawn"]
    assert [names for _name, _state, names in cluster.inputs()[2:]] == [[ROAD], []]
    task = f"/tasks/{product.task(CLUSTER, 'settle_addendum').id}"
    assert cluster.reads("//*[@data-late]//a/@href", late) == [task]
    assert fetch_texts(cluster.browser, task, "//*[@data-offers-waiting]//a") == ["ข้อเสนอที่รอพิจารณา 1 โครงการ"]
    assert "2/2" in fetch_texts(cluster.browser, f"/plans/{CLUSTER}", "//*[@data-replies]")[0]
    assert refuses(cluster.answer(late, "taken"), 422, "มาหลังปิดรับข้อมูล")
    product.act(CLUSTER, "settle_addendum", outcome="accept")
    assert (len(lampang.reads("//*[@data-admitted]")), "แจ้งผลเป็นรายโครงการ" in lampang.told()) == (1, True)
    assert cluster.answer(late, "taken")[0] == 303
    made = cluster.content().every(Project)[1]
    assert fetch_texts(cluster.browser, f"/plans/{CLUSTER}/projects/{made.uid}/remove", "//*[@data-held]/a") == [
        f"{ROAD} (ลำปาง)"
    ]
    cluster.browser.post(
        remove := f"/plans/{CLUSTER}/projects/{made.uid}/remove", form_in(cluster.browser.get(remove), "/remove")
    )
    assert (
        len(cluster.reads("//*[@data-gone]")) == len(cluster.reads("//*[@data-group='waiting']/*[@data-proposal]")) == 1
    )
    assert (lampang.reads(STATES)[1], cluster.reads("//header//@data-offer-state", late)) == ("gone", ["gone"])

    kept = lamphun.offer(lamphun.write("โครงการขุดลอกลำน้ำ", "5101", 4_000))
    assert (
        len(
            fetch_texts(lamphun.browser, f"/tasks/{product.task(LAMPHUN, 'cluster_input').id}", "//*[@data-has-offers]")
        )
        == 1
    )
    product.act(LAMPHUN, "cluster_input", {"projects": "โครงการขุดลอกลำน้ำ\nฝาย", "summary": "น้ำท่วม"})
    assert product.open(CLUSTER) == ["consolidate", "settle_addendum"], "the province's task joins its late offer"
    assert [names for name, _state, names in cluster.inputs() if name == "ลำพูน"][1:] == [["โครงการขุดลอกลำน้ำ"], ["ฝาย"]]
    task = f"/tasks/{product.task(CLUSTER, 'settle_addendum').id}"
    cluster.browser.post(f"{task}/claim")
    assert "เปลี่ยนผลไม่ได้" in cluster.browser.get(task).text
    product.act(CLUSTER, "settle_addendum", {"comment": "ปีหน้า"}, "carry_over")
    assert (lamphun.reads(STATES), lamphun.reads("//*[@data-reason]", kept)) == (["merged", "kept"], ["เหตุผล: ปีหน้า"])
    assert cluster.reads("//form//*[@name='outcome']/@value", kept) == ["declined"]
    assert [len(side.reads("//*[@data-may-come-again]", kept)) for side in (cluster, lamphun)] == [1, 1]
    again = lamphun.offer(lamphun.reads("//a[contains(@href, '?project=')]/@href", kept)[0].split("=")[1].split("#")[0])
    product.act(CLUSTER, "settle_addendum", outcome="accept")
    assert cluster.answer(again, "taken")[0] == 303
    cards = [state for name, state, _names in cluster.inputs() if name == "ลำพูน"]
    assert [(one.startswith("เก็บไว้"), "มาแทนแล้ว" in one) for one in cards[1:]] == [
        (False, True),
        (True, False),
        (False, False),
    ]
    lines = "//*[@class='data-rows']//ul/li[starts-with(., 'โครงการขุดลอก')]//@data-offer-state"
    assert fetch_texts(cluster.browser, f"/plans/{CLUSTER}?tab=data", lines) == ["replaced", "taken"]
    with product.engine.unit_of_work() as uow:
        uow.session.execute(update(Document).filter_by(plan_key=CLUSTER).values(state="submitted"))
    assert refuses(cluster.answer(late, "taken"), 422, "ลงนาม")
    with product.engine.unit_of_work() as uow:
        uow.session.execute(update(Document).filter_by(plan_key=CLUSTER).values(state="unchanged"))
    last = lamphun.offer(lamphun.write("โครงการสุดท้าย", "5101", 4_000))
    assert (lamphun.reads("//@data-offer-state", last), product.open(CLUSTER)) == (["kept"], ["consolidate"])


def _undo_last(cluster: PlanDrafters, removed: str) -> tuple[int, str]:
    """Undo the last removal of an object with its parts."""
    with cluster.product.engine.reading() as read:
        lines = read.session.scalars(select(ContentChange).order_by(ContentChange.id)).all()
        ids = [one.id for one in lines if one.act == "removed" and removed in one.old]
    address = f"/plans/{CLUSTER}/content/changes"
    return cluster.send(address, {"first": ids[0], "last": ids[-1]})


def _remove(cluster: PlanDrafters, uid: str) -> None:
    revision = cluster.content().items[uid].revision
    with cluster.product.engine.unit_of_work(cluster.actor) as uow:
        commands.remove(uow, CLUSTER, uid, revision=revision, with_parts=True)


def test_a_cluster_pays_nothing_twice_unwarned_and_provinces_hear_what_leaves_its_plan(
    sides: tuple[PlanDrafters, PlanDrafters, PlanDrafters], database_url: str, tmp_path: Path
) -> None:
    cluster, lampang, lamphun = sides
    fair, its_fair = "โครงการจัดงานมหกรรมท่องเที่ยวล้านนา", "โครงการจัดงานมหกรรมการท่องเที่ยวล้านนา"
    first, second = (
        lampang.offer(lampang.write(fair, "5208", 3_000)),
        lamphun.offer(lamphun.write(its_fair, "5104", 5_000)),
    )
    cluster.write(ROAD, "5206", 9_000)
    assert [cluster.answer(one, "taken", "รับไว้")[0] for one in (first, second)] == [303, 303]
    _road, kept, copy = (one.uid for one in cluster.content().every(Project))
    assert [(one.code, one.uid, one.other) for one in list_open_findings(cluster.content()) if one.other] == [
        ("alike", copy, kept)
    ]
    assert fair in fetch_texts(cluster.browser, f"/plans/{CLUSTER}/findings?about={copy}", "//main")[0]
    assert "ออกจาก" not in lamphun.told()

    _remove(cluster, copy)
    assert (f"นำ “{its_fair}” ออกจากแผน" in lamphun.told(), "ออกจาก" in lampang.told()) == (True, False)
    assert lamphun.reads("//*[@data-reason] | //*[@data-answered]/p/span", second) == []
    cluster.answer(second, "declined")
    assert html.fromstring(_undo_last(cluster, copy)[1]).xpath("//@data-since | //button[@name='answer']") == [
        "answered"
    ]
    assert cluster.answer(second, "merged", into=kept, with_parts="1")[0] == 303
    status, page = _undo_last(cluster, copy)
    assert (status, html.fromstring(page).xpath("//@data-since | //button[@name='answer']")) == (409, ["answered"])
    assert cluster.content().money() == {2028: 1_700_000}

    merged = cluster.content().parts(kept, Activity)[1].uid
    _remove(cluster, merged)
    assert f"พร้อมงบประมาณส่วนนั้น ออกจาก “{fair}”" in lamphun.told()
    assert (_undo_last(cluster, merged)[0], "กลับเข้าแผน" in lamphun.told()) == (303, True)
    assert ("ออกจาก" in lampang.told(), cluster.content().money()) == (False, {2028: 1_700_000})
    cluster.answer(second, "declined")
    assert (_undo_last(cluster, merged)[0], cluster.content().money()) == (409, {2028: 1_200_000})

    assert cluster.reads("//*[@data-next-edition]", second) == []
    with cluster.product.engine.unit_of_work() as uow:
        draft = get_edition(uow.session, get_document(uow.session, CLUSTER), 1)
        seal_edition(uow.session, draft, EditionState.SUBMITTED, now=uow.now - dt.timedelta(days=1))
    assert "ฉบับที่ 1 ส่งแล้ว" in cluster.reads("//*[@data-next-edition]", second)[0]
    lines = fetch_texts(cluster.browser, f"/plans/{CLUSTER}?tab=data", "//*[@data-after-seal]/..//@data-offer-state")
    assert lines == ["declined", "taken"]
    cluster.answer(second, "merged", into=kept)
    assert CYCLE in Command(database_url, tmp_path)("content", "diff", f"{CLUSTER}@1", CLUSTER).output
    edited = cluster.content().parts(kept, Activity)[1]
    with cluster.product.engine.unit_of_work(cluster.actor) as uow:
        commands.change(uow, CLUSTER, edited.uid, replace(edited.body, name="งานที่แก้"), revision=edited.revision)
    cluster.answer(second, "declined")
    assert "left_of_offer" in Command(database_url, tmp_path)("content", "show", CLUSTER, "--json").output


@pytest.mark.both_databases
def test_a_task_that_repeats_the_offers_after_the_closing_makes_no_addendum(
    sides: tuple[PlanDrafters, PlanDrafters, PlanDrafters], monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster, lampang, lamphun = sides
    first = lampang.offer(lampang.write(FIRE, "5208", 1_000_000))
    lamphun.withdraw(lamphun.offer(lamphun.write(ROAD, "5104", 9_000)))
    closing = f"/tasks/{cluster.product.task(CLUSTER, 'close_gathering').id}"
    cluster.browser.post(f"{closing}/claim")
    asked = cluster.browser.post(f"{closing}/complete", form_in(cluster.browser.get(closing), "/complete"))
    assert [one in asked.text for one in ("จะไม่รอข้อมูล 1 รายการ", "ยังไม่ได้พิจารณา 1 โครงการ")] == [True, True]
    assert cluster.product.open(CLUSTER) == ["close_gathering"]
    cluster.browser.post(f"{closing}/complete", form_in(asked, "/complete"))

    cluster.product.act(LAMPANG, "cluster_input", {"projects": FIRE, "summary": "ไฟข้ามจังหวัด"})

    assert cluster.inputs() == [("ลำพูน", "ยังไม่ส่ง", []), ("ลำปาง", "ได้รับแล้ว", [FIRE])]
    assert (cluster.product.open(CLUSTER), cluster.product.engine.incidents()) == (["consolidate"], [])
    lampang.offer(lampang.write(FIRE, "5206", 2_000))
    states = fetch_texts(cluster.browser, f"/plans/{CLUSTER}?tab=data", "//*[@class='data-rows']//@data-offer-state")
    assert states == ["open", "late"], "a namesake has its own"
    cluster.answer(first, "taken")
    cluster.ask_for(copy := cluster.content().every(Project)[0].uid, 800_000)
    figures = "//*[@data-figure]"
    assert cluster.reads(figures) == lampang.reads(figures, first) == ["1,000,000", "800,000", "1,000,000"]
    for element, before in cluster.to_the_meeting(lambda: cluster.ask_for(copy, 600_000), monkeypatch):
        waiting = fetch_texts(
            before, f"/tasks/{cluster.product.task(CLUSTER, element).id}", "//*[@data-offers-waiting]"
        )
        assert waiting == ["ข้อเสนอที่รอพิจารณา 1 โครงการ"]
    cluster.ask_for(copy, 500_000)
    assert lampang.reads(figures) == ["1,000,000", "500,000", "1,000,000"]
    marks = (
        fetch_texts(cluster.browser, f"/plans/{CLUSTER}?tab=documents", f"//*[@id='edition-{n}']//@data-partners")
        for n in (1, 2)
    )
    assert list(map(set, marks)) == [{"submitted"}, {"now"}]


def test_a_job_finds_a_provinces_duplicates_among_ministries_projects_and_again_when_they_change(
    sides: tuple[PlanDrafters, PlanDrafters, PlanDrafters], monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster, lampang, lamphun = sides
    monkeypatch.setattr(duplicate_search, "MAX_PROJECTS_AT_ONCE", 0)
    seeker, fire = DuplicateSearchRunner(lampang.product.engine), lampang.write(FIRE, "5208", 1_000_000, "งบจังหวัด")
    lampang.write(f"{FIRE} ระยะที่ 2", "5208", 3_000_000, "งบประมาณกรมป่าไม้")
    theirs = lamphun.write(FIRE, "5104", 9_000, "งบกระทรวง/กรม")
    pair = f"//*[@id='alike-{fire}']//tr[th='แหล่งงบของกระทรวง/กรม' or th='รวม (บาท)']/td"
    (progress,) = lampang.reads("//*[@hx-trigger='every 2s']/@hx-get")
    assert (lampang.reads(pair), lampang.browser.get(progress).headers.get("HX-Trigger")) == ([], None)

    assert (seeker.run_due_searches(), lampang.browser.get(progress).headers["HX-Trigger"]) == (1, "duplicates-sought")

    assert lampang.reads(pair) == ["–", "งบประมาณกรมป่าไม้", "1,000,000", "3,000,000"], "no neighbour's working copy"
    lampang.ask_for(fire, 2_000_000)
    assert (lampang.reads(SEEKING), lampang.reads(pair)[2], seeker.run_due_searches()) == (["ready"], "2,000,000", 0)
    lampang.write(FIRE, "5208", 5_000, "งบกระทรวง/กรม")
    assert (lampang.reads(SEEKING), len(lampang.reads(pair))) == (["waiting"], 4), "the last result stands meanwhile"
    with monkeypatch.context() as broken:
        broken.setattr(duplicate_search, "likely_duplicates", None)
        assert (seeker.run_due_searches(), lampang.reads(SEEKING), seeker.run_due_searches()) == (1, ["failed"], 0)
    assert lampang.browser.post(f"{lampang.offers}/duplicates", {}).location == lampang.offers
    assert (lampang.reads(SEEKING), lampang.reads(pair)[3::4]) == (["ready"], ["5,000", "3,000,000"])
    lampang.offer(fire)
    assert cluster.reads(SEEKING, lamphun.offer(theirs)) == ["waiting"]
    assert (cluster.reads(SEEKING), seeker.run_due_searches()) == (["waiting"], 1)
    assert ["ลำพูน (ใช้งบกระทรวง/กรม)" in one for one in cluster.reads("//*[@data-alike]")] == [False, True]


def test_a_new_note_on_an_accepted_offer_is_refused_and_kept(sides) -> None:
    cluster, lampang, _lamphun = sides
    fire = lampang.write(FIRE, "5208", 1_000_000)
    cluster.answer(lampang.offer(fire), "taken")

    refused = lampang.browser.post(lampang.offers, {"uid": fire, "note": "ลดฝุ่นควัน"})

    assert refusal_keeps(refused, "ลดฝุ่นควัน")
