"""Separate installations consolidate projects and share editions by exchanging only PDF files."""

from __future__ import annotations

import datetime as dt
import hashlib
import io
import re
import shutil
from contextlib import ExitStack, closing
from dataclasses import replace
from email.message import EmailMessage
from email.policy import SMTP

import orjson
import pytest
from pypdf import PdfReader
from sqlalchemy import select, update
from werkzeug.datastructures import FileStorage

from saanphaen.engine import NotAuthorized
from saanphaen.web.plans.exchange import forms
from saanphaen.web.plans.paper_records.letter_fields import scan_field
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import list_candidate_projects
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.richtext.blocks import Block, Run
from saanphaen.workflows.data.releases.commands import withdraw
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.plans.commands import reschedule_due_date
from saanphaen.workflows.plans.content.checks.funding_findings import requested_by_partner
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.annual_values import Evidence
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Answer, Money, Party
from saanphaen.workflows.plans.content.offers.answering import OfferReply, record_offer_answer
from saanphaen.workflows.plans.content.offers.follow_up import ProposalsOfMovedPlans
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy, new_uid
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import (
    ClusterInput,
    Cycle,
    FileRead,
    IssuedFile,
    PackageKind,
    PaperRecord,
    ReceivedFile,
)
from saanphaen.workflows.plans.models.exchange import MAX_EMAIL_ATTACHMENT_BYTES
from saanphaen.workflows.plans.paper_records.exchange.calls import cut_off_day
from saanphaen.workflows.plans.paper_records.exchange.errors import NothingToIssue
from saanphaen.workflows.plans.paper_records.exchange.issuing import Dispatch, issue_file
from saanphaen.workflows.plans.paper_records.task_letters import RecordClusterLetter, waiting_letter_task
from saanphaen.workflows.plans.seals.errors import KeyWithdrawn
from saanphaen.workflows.plans.seals.register import format_fingerprint
from saanphaen.workflows.simulation.replay import plan_content
from saanphaen.workflows.simulation.replay.sample_plans import Round
from tests.support.budget.action_plans import ActionOffice
from tests.support.files.pdf_text import bare
from tests.support.files.scanner_outage import scanner_outage
from tests.support.plans import seals
from tests.support.plans.content_files import example
from tests.support.plans.exchange import Installation, connect, data_in, texts
from tests.support.plans.live_blocks import cited_indicator, live, recorded
from tests.support.plans.paper_records import ADOPTED, NAMES, LoneOffice, decided
from tests.support.plans.seal_checks import countersigned, timestamped, with_validation_data

OFFERS = "offers:NU1:0"
NOTE = "ลดไฟป่าข้ามจังหวัด"


@pytest.fixture
def install(sqlite_template, tmp_path):
    """Return a function that sets up an installation with its own database, files and key."""
    with ExitStack() as stack:

        def installation(unit, office=LoneOffice, url=None):
            folder = tmp_path / unit
            folder.mkdir()
            url = url or f"sqlite:///{shutil.copyfile(sqlite_template, folder / 'plans.db')}"
            return Installation(stack.enter_context(closing(office(url, folder, unit))))

        yield installation


@pytest.fixture
def pair(install):
    cluster, lampang = install("NU1"), install("TH-52")
    connect(cluster, lampang)
    return cluster, lampang


def add(uow, key, body, parent=None):
    item = Item(uid=new_uid(), body=body, parent=parent)
    with edit_working_copy(uow, key) as copy:
        copy.add(item)
    return item.uid


def printed(pdf):
    text = "".join(page.extract_text() for page in PdfReader(io.BytesIO(pdf)).pages)
    return bare(text)


def assert_printed(pdf, *phrases):
    """Compare only Thai letters, because pypdf can read a vowel mark or tone mark as another character."""
    pages, *wanted = (re.sub("[^ก-ฮ]", "", text) for text in (printed(pdf), *phrases))
    assert [phrase for phrase in wanted if phrase not in pages] == []


def offer_sample_projects(province, count):
    """Write the demo's plan of the province, and offer its first projects."""
    province.do(lambda uow, _key: plan_content.seed_references(uow.session, uow.now))
    province.do(plan_content.begin_sample_plan, Round.DRAFT, mark_reviewed=False)
    projects = province.content().every(Project)[:count]
    task = province.planner.get(f"/tasks/{province.office.task('record_cluster_letter').id}")
    assert f"{province.url}/offers" in texts(task, "//a/@href")
    province.submit("/offers", "/offers", uid=[project.uid for project in projects], note=NOTE, province="TH-51")
    return projects


def answer(cluster, uid, outcome, reason, **entries):
    path = f"/offers/{cluster.office.rows(Offer, Offer.uid == uid)[-1].id}"
    cluster.submit(path, path, outcome=outcome, reason=reason, **entries)


def offers_file(serial, *references):
    """Return the documented example as a later file, with one project for each reference."""
    offers = [example(uid=f"project-{name[0]}")["offers"][0] | {"reference": name} for name in references]
    for offer in offers:
        offer["content"]["objects"][0]["body"]["name"] = offer["uid"][-1]
    return example() | {"serial": serial, "letter_number": f"ลป 0017.2/{serial}", "offers": offers}


def test_two_provinces_and_their_cluster_consolidate_projects_by_exchanging_pdf_files(install):
    cluster, lampang, chiang_mai = install("NU1"), install("TH-52"), install("TH-50")
    connect(cluster, lampang, chiang_mai)
    accepted, declined = offer_sample_projects(lampang, 2)
    (merged,) = offer_sample_projects(chiang_mai, 1)
    from_lampang, from_chiang_mai = lampang.issue(OFFERS), chiang_mai.issue(OFFERS)
    assert_printed(from_lampang, accepted.body.name, NOTE, NAMES["planner"])
    check = cluster.planner.post("/check", {"file": (io.BytesIO(from_lampang), "offers.pdf")}).text
    assert "File issued by" in check
    assert "Signed by" not in check
    with scanner_outage():
        lampang.submit("/exchange", "/exchange/sent")
    assert "0017.2/101" in lampang.planner.get(f"/confirmations/{lampang.office.rows(ApprovalRequest)[-1].id}").text
    assert not lampang.office.engine.tasks(element_id="record_cluster_letter")

    task = cluster.planner.get(f"/tasks/{cluster.office.task('record_member_input').id}")
    assert f"{cluster.url}/exchange/import" in texts(task, "//a/@href")
    preview, request = cluster.request_import(from_lampang)
    assert accepted.body.name in preview
    assert cluster.planner.post(f"{request}/confirm").status_code == 403
    assert cluster.office.rows(Offer) == []
    cluster.confirm(request)
    cluster.receive(from_chiang_mai)
    assert "already imported" in cluster.refusal(from_lampang)
    (stored,) = texts(cluster.secretary.get(request), "//a[contains(@href, '/files/')]/@href")
    with cluster.secretary.get(stored) as download:
        assert download.data == from_lampang

    office = cluster.office
    for _member_on_paper in range(2):
        letter = RecordClusterLetter(office.task("record_member_input").id, office.letter(), {"projects": "ถนน"})
        office.confirm(office.submit(letter))
    assert office.open() == ["consolidate"]
    answer(cluster, accepted.uid, "taken", "ตรงกับประเด็นการพัฒนา")
    (joint,) = cluster.content().every(Project)
    answer(cluster, merged.uid, "merged", "พื้นที่ต่อเนื่องกัน", into=joint.uid)
    answer(cluster, declined.uid, "declined", "เป็นภารกิจของจังหวัดเดียว")
    office.do("planner", "consolidate", note="รวมแล้ว")

    budgets = [*lampang.content().money(accepted.uid).values(), *chiang_mai.content().money(merged.uid).values()]
    (joint,) = cluster.content().every(Project)
    assert sum(cluster.content().money().values()) == sum(budgets) > 0
    assert (joint.body.objectives, joint.body.places) == (accepted.body.objectives, accepted.body.places)
    assert joint.body.provinces == ("TH-50", "TH-51", "TH-52")
    assert "Lampang" in texts(cluster.page(f"/projects/{joint.uid}"), "//*[@data-origin]")[0]

    to_lampang, to_chiang_mai = cluster.issue("answers:TH-52:0"), cluster.issue("answers:TH-50:0")
    assert [entry["uid"] for entry in data_in(to_chiang_mai)["answers"]] == [merged.uid]
    assert "Its recipient is Chiang Mai" in lampang.refusal(to_chiang_mai)
    lampang.receive(to_lampang)
    chiang_mai.receive(to_chiang_mai)
    assert (lampang.offer_states(), chiang_mai.offer_states()) == (["taken", "declined"], ["merged"])
    assert "เป็นภารกิจของจังหวัดเดียว" in texts(lampang.planner.get("/notifications"), "//main")[0]
    assert joint.body.name in texts(chiang_mai.page("/offers/1"), "//*[@data-answered]")[0]
    assert f"{lampang.url}/exchange" in texts(lampang.page("?tab=documents"), "//a/@href")


@pytest.mark.both_databases
def test_later_files_update_and_withdraw_offers_and_late_ones_are_an_addendum(install, database_url):
    cluster, lampang = install("NU1", url=database_url), install("TH-52")
    connect(cluster, lampang)
    cluster.receive(lampang.seal(offers_file(1, "a", "b", "c")))
    answer(cluster, "project-c", "taken", "ตามมติ")

    preview = cluster.receive(lampang.seal(offers_file(3, "a2")))
    assert "Withdrawn offer b No longer listed c" in preview
    assert [offer.state for offer in cluster.office.rows(Offer)] == ["replaced", "withdrawn", "taken", "open"]
    assert "A newer file" in cluster.refusal(lampang.seal(offers_file(2, "a", "b")))
    assert "ลป 0017.2/3" in cluster.receive(lampang.seal(offers_file(3, "a2") | {"serial": 4}))

    cluster.office.do("planner", "close_gathering")
    assert "Came after inputs closed" in cluster.receive(lampang.seal(offers_file(5, "a2", "d")))
    cluster.receive(lampang.seal(offers_file(6, "a2", "d", "e")))
    assert (cluster.offer_states().count("late"), cluster.office.open().count("settle_addendum")) == (2, 1)
    cluster.office.do("planner", "settle_addendum", "accept")
    assert cluster.offer_states().count("open") == 3
    assert "an offer that this plan does not have" in lampang.receive(cluster.issue("answers:TH-52:0"))
    assert [(offer.uid, offer.state) for offer in lampang.office.rows(Offer)] == [("project-c", "taken")]

    cluster.receive(lampang.seal(offers_file(7, "a2", "d")))
    assert [row.projects for row in cluster.office.rows(ClusterInput)] == ["a", "a", "d", ""]


def test_a_province_learns_what_became_of_a_withdrawn_a_removed_and_a_deferred_offer(pair):
    cluster, lampang = pair
    withdrawn, removed, deferred = (lampang.do(add, Project(name=name)) for name in ("ฝาย", "ถนน", "สะพาน"))

    def send(sender, recipient, contents):
        sender.order(contents)
        with sender.office.engine.reading() as read:
            data = read.session.scalar(select(IssuedFile.data).order_by(IssuedFile.id.desc()))
        recipient.receive(sender.seal(orjson.loads(data)))

    lampang.submit("/offers", "/offers", uid=[withdrawn, removed], note=NOTE)
    send(lampang, cluster, OFFERS)
    answer(cluster, withdrawn, "taken", "ตามมติ")
    answer(cluster, removed, "taken", "ตามมติ")
    with (
        cluster.office.engine.unit_of_work(cluster.office.actor("planner")) as uow,
        edit_working_copy(uow, cluster.office.key) as copy,
    ):
        copy.remove(copy.content().every(Project)[-1].uid)
    cluster.office.do("planner", "close_gathering")
    (consequences,) = texts(lampang.planner.get("/withdraw/cluster_offer/1"), "//*[@data-consequences]")
    assert ("your next sealed file" in consequences, "is notified" in consequences) == (True, False)
    lampang.withdraw_offer("/offers/1")
    lampang.submit("/offers", "/offers", uid=deferred, note=NOTE)
    send(lampang, cluster, OFFERS)
    cluster.office.do("planner", "settle_addendum", "carry_over", comment="พิจารณาปีหน้า")
    assert lampang.offer_states() == ["withdrawn", "open", "open"]

    send(cluster, lampang, "answers:TH-52:0")

    assert lampang.offer_states() == ["taken", "gone", "kept"]
    assert "พิจารณาปีหน้า" in texts(lampang.page("/offers/3"), "//*[@data-reason]")[0]
    assert texts(lampang.page("/projects"), "//@data-offer-state") == ["taken"]
    for installation in pair:
        assert "0017.2/101" in installation.page("/from-paper").text
        installation.page("?tab=all")


def test_refusals_name_their_cause_and_change_nothing(pair):
    cluster, lampang = pair
    valid = lampang.seal(example())
    empty = offers_file(1)
    tomorrow = empty["issuer"] | {"at": "2026-11-25T09:00:00+07:00"}
    for cause, pdf in {
        "The PDF was changed": valid.replace(b"595", b"596", 1),
        "The embedded data was changed": seals.swap_attachment(valid, b"{}"),
        "no data to import": lampang.seal(None),
        "another office": lampang.seal(empty | {"recipient": "NU2"}),
        "FY2572-REV": lampang.seal(empty | {"cycle": "FY2572-REV"}),
        "Check who sent it": lampang.seal(empty | {"sender": "TH-50"}),
        "newer data format": lampang.seal(empty | {"version": 4}),
        "The invalid part is “serial”": lampang.seal(empty | {"serial": "first"}),
        "dated in the future": lampang.seal(empty | {"issuer": tomorrow}),
    }.items():
        assert cause in cluster.refusal(pdf)
    seals.give_key(lampang.office)
    assert "not registered" in cluster.refusal(lampang.seal(example()))
    office = cluster.office
    assert [office.rows(table) for table in (ApprovalRequest, PaperRecord, Offer, ClusterInput)] == [[]] * 4
    assert not list((office.settings.data_dir / "files").rglob("*"))

    cluster.request_import(valid)
    seals.withdraw(office, "TH-52", lampang.seal_key)
    with pytest.raises(KeyWithdrawn):
        office.confirm(office.rows(ApprovalRequest)[0].id)
    assert "withdrawn" in cluster.refusal(valid)
    assert office.rows(ReceivedFile) == []


def test_offers_and_an_edition_leak_nothing_and_the_cluster_copies_from_the_newest_edition(pair):
    cluster, lampang = pair
    engine = lampang.office.engine
    explanation = Answer(code="no_place", reason="INTERNAL-REASON", by="secretary", on=ADOPTED)
    lead = Party(name="สำนักงานเกษตรจังหวัด", unit="TH-55-A1")
    project = Project(name="แนวกันไฟ", reason="ติดต่อ 081-234-5678", answers=(explanation,), parties=(lead,))
    offered = lampang.do(add, project)
    lampang.do(add, Activity(name="ทำแนวกันไฟ", money=(Money(year=2028, satang=1_500_000_00),)), offered)
    lampang.do(add, cited_indicator(engine, {"2025": 918273}, "2025", name="จุดความร้อน"), offered)
    lampang.do(add, cited_indicator(engine, {"2025": 564738}, "2025", name="พื้นที่ป่า", released=True), offered)
    other = lampang.do(add, Project(name="NOT-OFFERED"))
    measure = recorded(engine, {"2025": 746352})
    paragraph = Block(id="contact", runs=(Run(text="เขียนถึง somsri"), Run(text="@mail.test", bold=True)))
    lampang.do(add, Section(name="ข้อมูลพื้นฐาน", blocks=(paragraph, live(measure=measure))))
    lampang.submit("/offers", "/offers", uid=offered, note="สอบถาม 089-876-5432")
    letter = {"number": "ลป 1", "dated": ADOPTED}
    with pytest.raises(NothingToIssue):
        lampang.do(issue_file, Dispatch(PackageKind.EDITION, "NU1", 1), **letter)
    with pytest.raises(NotAuthorized), engine.unit_of_work(lampang.office.actor("secretary")) as uow:
        issue_file(uow, lampang.office.key, Dispatch(PackageKind.OFFERS, "NU1"), **letter)

    lampang.office.start_after("consultation")
    lampang.do(lambda uow, _key: withdraw(uow, measure))
    lampang.do(add, Project(name="LATER-DRAFT"))
    assert lampang.choices() == [OFFERS, "edition:NU1:1"]
    offers, edition = lampang.issue(OFFERS), lampang.issue("edition:NU1:1")

    private = ["INTERNAL-REASON", "secretary", "planner", "234-5678", "876-5432", "somsri", "TH-55-A1", ".pdf"]
    unreleased = ["918273", "746352", "LATER-DRAFT", "catalogue", "parameters"]
    for pdf in (offers, edition):
        everything = f"{data_in(pdf)} {printed(pdf)}".replace(",", "")
        assert [secret for secret in (*private, *unreleased) if secret in everything] == []
        assert "564738" in everything
        assert ("NOT-OFFERED" in everything) == (pdf is edition)

    code = re.search(r"Edition hash (\w+)", cluster.receive(edition))[1]
    assert printed(edition).count(code) > 1
    assert cluster.office.open().count("record_member_input") == 3
    members = cluster.page("/content/members")
    assert texts(members, "//*[@data-imported-editions]//@href") == [f"{cluster.url}/exchange/edition?sender=TH-52"]
    assert "no projects to search" not in members.text
    assert "Its province is notified" not in members.text
    cluster.submit("/exchange/edition?sender=TH-52", "/content/members", uid=other)
    assert [copy.body.name for copy in cluster.content().every(Project)] == ["NOT-OFFERED"]
    lampang.receive(cluster.issue("answers:TH-52:0"))
    assert lampang.offer_states() == ["open", "taken"]

    first = data_in(edition)
    cluster.receive(lampang.seal(first | {"letter_number": "ลป 2", "edition": first["edition"] | {"number": 2}}))
    assert "A newer file" in cluster.refusal(lampang.seal(first | {"letter_number": "ลป 3", "serial": 99}))
    assert texts(cluster.page("/exchange"), "//*[@data-received]//a") == ["Edition 2, from Lampang"]


def test_a_received_edition_is_searched_for_duplicates(install):
    cluster, nan = install("NU2"), install("TH-55")
    connect(cluster, nan)
    offered = nan.do(add, Project(name="ป้องกันไฟป่าแนวเขตรอยต่อจังหวัด"))
    other = nan.do(add, Project(name="ป้องกันและแก้ไขปัญหาไฟป่า"))
    nan.submit("/offers", "/offers", uid=offered, note="ไฟข้ามจังหวัด")
    nan.office.start_after("consultation")
    cluster.receive(nan.issue("offers:NU2:0"))
    assert texts(cluster.page("/offers/1"), "//*[@data-duplicate]") == []

    cluster.receive(nan.issue("edition:NU2:1"))

    (link,) = texts(cluster.page("/offers/1"), "//*[@data-duplicate]//a/@href")
    page = cluster.planner.get(link)
    assert texts(page, "//*[@id='projects']/details[@open]/@id") == [f"object-{other}"]
    with cluster.planner.get(texts(page, "//*[@data-book]/@href")[0]) as book:
        assert book.data.startswith(b"%PDF")


@pytest.mark.parametrize("sends", [True, False])
def test_a_newer_edition_outdates_the_file_and_asks_for_another_or_for_a_reason(install, sends):
    nan = install("TH-55", ActionOffice)
    office = nan.office

    def tasks():
        nan.do(lambda uow, _key: ProposalsOfMovedPlans().run(uow))
        return office.engine.tasks(element_id="settle_proposals")

    office.play_to("record_letter")
    nan.order("edition:NU2:1")
    office.receive(decided("central_team", "return", reason="เพิ่มสะพาน"))
    office.add_project("สะพาน")
    assert not tasks()
    assert "data-outdated" not in nan.page("/exchange").text

    office.play_to("record_letter")
    (task,) = tasks()
    assert "data-outdated" in nan.page("/exchange").text
    page = nan.planner.get(f"/tasks/{task.id}")
    assert task.name == "ส่งไฟล์แผนฉบับใหม่"
    for expected in ("Send the newer edition", "Send the cluster a file", "Send the newest edition"):
        assert expected in page.text

    if sends:
        nan.order("edition:NU2:2")
    else:
        office.engine.complete(task.id, {"reason": "ส่งเป็นเอกสารแล้ว"}, office.actor("planner"))
    assert not tasks()
    assert ("data-outdated" in nan.page("/exchange").text) is not sends


def test_a_signed_action_plan_travels_without_its_evidence(install):
    cluster, nan = install("NU2", ActionOffice), install("TH-55", ActionOffice)
    connect(cluster, nan)
    uid = nan.office.add_project()
    project = nan.content().items[uid].body
    request = replace(project.request, evidence=(Evidence(topic="land", note="PRIVATE-EVIDENCE"),))
    with (
        nan.office.engine.unit_of_work(nan.office.actor("planner")) as uow,
        edit_working_copy(uow, nan.office.key) as copy,
    ):
        copy.change(uid, replace(project, request=request))
    nan.office.play_to("record_letter")
    assert f"{nan.url}/exchange" in texts(nan.page("?tab=documents"), "//a/@href")
    assert nan.choices() == ["edition:NU2:1", "edition:TH:1"]

    pdf = nan.issue("edition:NU2:1")

    assert "PRIVATE" not in f"{data_in(pdf)} {printed(pdf)}"
    assert_printed(pdf, NAMES["governor"], project.name)
    assert NAMES["governor"] in cluster.receive(pdf)
    edition = "/exchange/edition?sender=TH-55"
    page = cluster.page(edition)
    assert project.name in texts(page, "//*[@id='projects']/details")[0]
    assert len(texts(page, "//*[@data-issue-money or @id='by_year' or @data-book]")) == 3
    for words, count in ((project.name, 1), ("ไม่มีโครงการนี้", 0)):
        assert len(texts(cluster.page(f"{edition}&q={words}"), "//*[@id='projects']/details")) == count

    nan.order("edition:TH:1")
    seals.seal_of(nan.office).key_file.unlink()
    nan.run_worker()
    assert "no usable office seal" in texts(nan.page("/exchange"), "//*[@data-failed]")[0]


def test_the_import_page_refuses_an_oversized_file_and_an_expired_key(pair, monkeypatch):
    cluster, lampang = pair
    seals.trust(cluster.office, "TH-52", seals.give_key(lampang.office, days=1 / 1440))
    pdf = lampang.seal(example())
    with monkeypatch.context() as patch:
        patch.setattr(forms, "largest_file", lambda: len(pdf) - 1)
        assert "too large" in cluster.refusal(pdf)
    cluster.office.clock.advance(minutes=2)

    assert "has expired" in cluster.refusal(pdf)
    assert cluster.office.rows(ApprovalRequest) == []


def test_a_sealed_file_serves_as_the_scan_of_its_letter_and_is_imported_later(pair):
    cluster, lampang = pair
    office = cluster.office
    pdf = lampang.seal(offers_file(1, "a"))
    scan = scan_field().receiver("scan", "Scan")
    with office.app.test_request_context():
        scan.store(FileStorage(io.BytesIO(pdf), "letter.pdf"))
    assert (scan.error, scan.value.stored.size) == ("", len(pdf))
    task = cluster.do(lambda uow, key: waiting_letter_task(uow, get_document(uow.session, key), "TH-52"))
    letter = replace(office.letter(), number="ลป 0017.2/1", scan=scan.value)
    office.confirm(office.submit(RecordClusterLetter(task.id, letter, {"projects": "ถนน"})))

    cluster.receive(pdf)

    assert cluster.offer_states() == ["open"]


def test_both_offices_see_the_same_budget_and_what_is_unsent_or_already_waiting(pair):
    cluster, lampang = pair
    for installation, step in ((cluster, "record_member_input"), (lampang, "record_cluster_letter")):
        assert "/exchange-files" in installation.planner.get(f"/tasks/{installation.office.task(step).id}").text
    uid = lampang.do(add, Project(name="ฝาย", stated_total=65_000_000_00))
    assert "65,000,000" in lampang.page("/offers").text
    lampang.submit("/offers", "/offers", uid=uid, note=NOTE)
    assert texts(lampang.page("/offers"), "//*[@data-offer-state]") == ["not in a sealed file yet"]
    pdf = lampang.issue(OFFERS)
    assert texts(lampang.page("/offers"), "//*[@data-offer-state]") == ["Awaiting a decision"]
    assert "data-outdated" not in lampang.page("/exchange").text

    preview, request = cluster.request_import(countersigned(pdf, (0, 0, 200, 50)))
    assert format_fingerprint(lampang.seal_key.fingerprint) in preview
    assert cluster.upload(pdf).location == request
    assert "Another record of this is waiting" in cluster.upload(lampang.seal(example())).text
    cluster.confirm(request)
    (stored,) = texts(cluster.secretary.get(request), "//a[contains(@href, '/files/')]/@href")
    with cluster.secretary.get(stored) as download:
        assert download.data == pdf
    for text in (printed(pdf), preview, cluster.page("/offers").text):
        assert "65,000,000" in text

    cluster.order("answers:TH-52:0")
    answer(cluster, uid, "taken", "ตามมติ")
    lampang.withdraw_offer("/offers/1")
    for installation in pair:
        assert "not in a sealed file yet" in installation.page("/offers").text
        assert "data-outdated" in installation.page("/exchange").text
    cluster.order("answers:TH-52:0")
    assert "not in a sealed file yet" not in cluster.page("/offers").text


def test_a_project_that_the_cluster_accepted_is_not_requested_twice_unnoticed(pair):
    cluster, lampang = pair
    uids = []
    for name, source in (("ประมง", ""), ("แนวกันไฟ", "กลุ่มจังหวัด")):
        uids.append(lampang.do(add, Project(name=name)))
        lampang.do(add, Activity(name=name, money=(Money(year=2028, satang=2_000_000_00, source=source),)), uids[-1])
    lampang.submit("/offers", "/offers", uid=uids, note=NOTE)
    cluster.receive(lampang.issue(OFFERS))
    for uid in uids:
        answer(cluster, uid, "taken", "ตามมติ")

    lampang.receive(cluster.issue("answers:TH-52:0"))

    content = lampang.content()
    with lampang.office.engine.reading() as read:
        accepted = requested_by_partner(read.session, replace(content.frame, fiscal_year=2029))
        assert not requested_by_partner(read.session, replace(content.frame, fiscal_year=2033))
    assert set(accepted) == set(uids)
    candidates = list_candidate_projects(content, Content(content.frame, []), accepted)
    assert {(candidate.satang > 0, candidate.needs_money_this_year) for candidate in candidates} == {
        (True, True),
        (False, False),
    }
    lampang.office.start_after("committee")
    signing = lampang.office.browser("governor").get(f"/tasks/{lampang.office.task('sign_submission').id}")
    assert "ประมง" in texts(signing, "//*[@data-open-disagreements]")[0]
    assert not re.search("กลุ่มจังหวัดของบประมาณด้วย|กลุ่มจังหวัดรับโครงการนี้", texts(signing, "//*[@data-concerns]")[0])


def test_a_call_moves_only_the_cut_off_unless_its_calendar_is_adopted(pair):
    cluster, lampang = pair
    own_date = lampang.office.task("work_plan").due_at
    dates = {"cluster_inputs": dt.date(2027, 1, 14), "work_plan": dt.date(2026, 12, 15)}
    with cluster.office.engine.unit_of_work(cluster.office.actor("planner")) as uow:
        for step, due in dates.items():
            reschedule_due_date(uow, cluster.office.cycle, step=step, due=due, reason="ตามมติ", order_ref="1/2569")
    assert "This plan keeps" in lampang.receive(cluster.issue("call:NU1:0"))
    assert day_of(lampang.office.task("record_cluster_letter").due_at) == dates["cluster_inputs"]
    assert lampang.office.task("work_plan").due_at == own_date


def test_a_call_sets_the_dates_and_later_files_show_a_return_and_its_revision_as_changes(pair):
    cluster, lampang = pair
    issue = cluster.do(add, Issue(name="การท่องเที่ยวเชื่อมโยง"))
    dates = {"cluster_inputs": dt.date(2027, 1, 14), "work_plan": dt.date(2026, 12, 15)}
    with cluster.office.engine.unit_of_work(cluster.office.actor("planner")) as uow:
        for step, due in dates.items():
            reschedule_due_date(uow, cluster.office.cycle, step=step, due=due, reason="ตามมติ", order_ref="1/2569")
    call = cluster.issue("call:NU1:0")
    assert re.search(r"File code (\w+)", lampang.receive(call, adopts_calendar="1"))[1] in printed(call)
    tasks = map(lampang.office.task, ("record_cluster_letter", "work_plan"))
    assert [day_of(task.due_at) for task in tasks] == list(dates.values())
    assert "การท่องเที่ยวเชื่อมโยง" in texts(lampang.page("/offers"), "//*[@data-cluster-call]")[0]

    def request(uow, key, baht):
        with edit_working_copy(uow, key) as copy:
            copy.change(activity, Activity(name="งาน", money=(Money(year=2028, satang=baht * 100),)))

    uid = lampang.do(add, Project(name="ยกระดับสินค้าชุมชน"))
    activity = lampang.do(add, Activity(name="งาน"), uid)
    lampang.do(request, 65_000_000)
    lampang.submit("/offers", "/offers", uid=uid, note=NOTE, issue="การท่องเที่ยวเชื่อมโยง")
    assert "การท่องเที่ยวเชื่อมโยง" in cluster.receive(lampang.issue(OFFERS))
    reply = OfferReply(outcome="returned", reason="ลดวงเงิน โทร 081-234-5678", due=dates["work_plan"])
    cluster.do(record_offer_answer, 1, reply)
    returned = cluster.issue("answers:TH-52:0")
    assert "234-5678" not in f"{data_in(returned)} {printed(returned)}"
    assert "Returned for revision" in lampang.receive(returned)
    assert "settle_proposals" in lampang.office.open()

    lampang.do(request, 30_000_000)
    lampang.submit("/offers", "/offers", uid=uid, note=NOTE)
    assert "From 65,000,000 to 30,000,000 baht" in cluster.receive(lampang.issue(OFFERS))
    answer(cluster, uid, "taken", "ตามมติ")
    assert [link.uid for link in cluster.content().every(Project)[-1].body.links] == [issue]
    accepted = cluster.issue("answers:TH-52:0")
    assert [amount in printed(accepted) for amount in ("65,000,000", "30,000,000")] == [False, True]
    preview = lampang.receive(accepted)
    assert "Was: Returned for revision. Now: Accepted into the plan." in preview
    assert "New disagreement: Requested twice" in preview

    lampang.do(request, 0)
    lampang.office.start_after("consultation")
    assert "Disagreement that ends: Requested twice" in cluster.receive(lampang.issue("edition:NU1:1"))

    with lampang.office.engine.unit_of_work() as uow:
        uow.session.execute(update(Cycle).values(state="closed"))
    with cluster.office.engine.unit_of_work(cluster.office.actor("planner")) as uow:
        later = dt.date(2027, 1, 21)
        reschedule_due_date(
            uow, cluster.office.cycle, step="cluster_inputs", due=later, reason="ตามมติ", order_ref="2/2569"
        )
    lampang.receive(cluster.issue("call:NU1:0"))
    with lampang.office.engine.reading() as read:
        assert (
            cut_off_day(read.session, get_document(read.session, lampang.office.key), "TH-52")
            == dates["cluster_inputs"]
        )


def test_the_pdf_prints_the_amounts_that_the_file_states_and_the_last_file_received(pair):
    cluster, lampang = pair
    uid = lampang.do(add, Project(name="ฝาย"))
    lampang.do(add, Activity(name="งาน", money=(Money(year=2028, satang=400_000_000),)), uid)
    lampang.submit("/offers", "/offers", uid=uid, note=NOTE)
    cluster.receive(lampang.issue(OFFERS))
    answer(cluster, uid, "taken", "ตามมติ")
    (activity,) = cluster.content().every(Activity)

    def cut_and_move(uow, key):
        with edit_working_copy(uow, key) as copy:
            copy.change(activity.uid, Activity(name="งาน", money=(Money(year=2029, satang=275_000_000),)))

    cluster.do(cut_and_move)
    pdf = cluster.issue("answers:TH-52:0")

    (stated,) = data_in(pdf)["statement"]
    assert (stated["own"], "edition" in stated) == ([{"year": 2029, "satang": 275_000_000}], False)
    assert [text in printed(pdf) for text in ("2572", "2,750,000.00", "0017.2/101")] == [True] * 3
    assert "The sender's draft requests 2,750,000 baht in 2029." in lampang.receive(pdf)
    assert texts(lampang.page("/exchange"), "//*[@data-received-by-partner]")


def test_a_file_shows_its_size_and_can_be_timestamped_on_its_way(pair):
    cluster, lampang = pair
    lampang.submit("/offers", "/offers", uid=lampang.do(add, Project(name="ฝาย")), note=NOTE)

    pdf = with_validation_data(timestamped(lampang.issue(OFFERS)))

    assert "A timestamp or validation data was added" in cluster.upload(pdf).text
    cluster.receive(pdf)
    for size, warns in ((MAX_EMAIL_ATTACHMENT_BYTES, False), (MAX_EMAIL_ATTACHMENT_BYTES + 1, True)):
        with lampang.office.engine.unit_of_work() as uow:
            uow.session.execute(update(IssuedFile).values(size=size))
        page = lampang.page("/exchange")
        assert (texts(page, "//*[@data-size]"), "data-too-large" in page.text) == (["17 MB"], warns)


def test_a_file_without_a_warning_fits_into_an_email_of_25_mb():
    """Mail servers count the encoded message (RFC 1870). A hundredth of the file shows the proportion."""
    message = EmailMessage(SMTP)
    message.add_attachment(bytes(MAX_EMAIL_ATTACHMENT_BYTES // 100), "application", "pdf")

    assert 240_000 < len(message.as_bytes()) < 250_000


def test_the_download_of_a_sealed_file_is_logged(install):
    lampang = install("TH-52")
    offer_sample_projects(lampang, 1)

    pdf = lampang.issue(OFFERS)

    (read,) = lampang.office.rows(FileRead)
    assert (read.person_id, read.sha256) == (lampang.office.actor("planner").id, hashlib.sha256(pdf).hexdigest())
