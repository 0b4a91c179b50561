"""Writes a release's `province` and `cluster` databases: two installations that exchange sealed files.

The release itself runs this module once. The private keys stay in a temporary folder, so the fixture holds only the
sealed files and the certificates that verify them.
"""

import datetime as dt
from contextlib import closing
from dataclasses import replace

from cryptography.hazmat.primitives.serialization import Encoding

from saanphaen.workflows.budget.contracts import commands as contracts
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.monitoring.year_end.commands import (
    extend_carry_over,
    release_leftover,
    reverse_year_end,
)
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from saanphaen.workflows.budget.project_changes.commands import send_change
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest, ProjectEdit
from saanphaen.workflows.deadlines.conversation import commands as conversation
from saanphaen.workflows.deadlines.conversation.time_requests import grant_time, request_time
from saanphaen.workflows.deadlines.overview.delay_causes import Cause
from saanphaen.workflows.participation.opinions.intake.rate_limits import SubmissionSource
from saanphaen.workflows.participation.partnerships import commands as agreements
from saanphaen.workflows.participation.partnerships import offers as support
from saanphaen.workflows.participation.partnerships.models import Offer as SupportOffer
from saanphaen.workflows.participation.partnerships.states import OfferState as SupportOfferState
from saanphaen.workflows.plans.content import commands as content
from saanphaen.workflows.plans.content.call.invitations import invite
from saanphaen.workflows.plans.content.editing.comments import add_comment, settle_comment
from saanphaen.workflows.plans.content.models import ContentChange, ContentComment, Offer
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.models import IssuedFile
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.participation import partnerships
from tests.support.plans.exchange import Installation, connect
from tests.support.plans.paper_records import AGENCY, LoneOffice
from tests.support.plans.writing import chapter
from tests.upgrades import records
from tests.upgrades.office import ACTION_PLAN, AGENCY_UNIT, PLAN, UNIT
from tests.upgrades.records import CLUSTER, ENDED_YEAR, UNITS, open_installation

_PROJECTS = {
    "taken": ("โครงการแนวกันไฟ", 1_250_000_25),
    "merged": ("โครงการหอดูไฟ", 830_400_50),
    "declined": ("โครงการตลาดชุมชน", 415_000_75),
    "returned": ("โครงการอ่างเก็บน้ำ", 4_200_000_15),
    "referred": ("โครงการขุดลอกลำน้ำ", 1_730_000_85),
    "gone": ("โครงการถนนเลียบน้ำ", 2_600_000_10),
    "withdrawn": ("โครงการฝายชะลอน้ำ", 720_000_20),
    "replaced": ("โครงการเส้นทางจักรยาน", 940_000_30),
    "open": ("โครงการน้ำบาดาล", 1_480_000_45),
    "kept": ("โครงการสะพานข้ามน้ำน่าน", 3_100_000_40),
    "late": ("โครงการศูนย์หัตถกรรม", 560_000_60),
    "unsent": ("โครงการป่าชุมชน", 305_000_99),
}
"""The name and the satang of each offered project, by what becomes of its first offer."""
_SPENDING = {
    "paving": (6 * MILLION, 3_000_000_25, 1_000_000_50),
    "lights": (2 * MILLION, 1_799_999_01, 0),
    "weir": (4 * MILLION, 250_000_33, 3_000_000_07),
}
"""The budget, the payments and the open commitments of each activity, in satang."""
_LETTERS = {
    "invitation.pdf": f"/plans/{PLAN}/letters/invitation.pdf",
    "submission.pdf": f"/plans/{ACTION_PLAN}/letters/submission.pdf",
}


def write(urls, data_dir, sealed):
    """Fill the two empty databases, write the sealed files into `sealed`, and describe what is stored."""
    for name, unit in UNITS.items():
        with closing(LoneOffice(urls[name], data_dir / name, unit)) as office:
            moment = office.clock.now().isoformat()
    sealed.mkdir(parents=True)
    with (
        open_installation("province", urls["province"], data_dir / "province", moment) as province,
        open_installation("cluster", urls["cluster"], data_dir / "cluster", moment) as cluster,
    ):
        province.employ("agency", AGENCY)
        exchange = _Exchange(province, cluster, sealed)
        exchange.answer_offers()
        _comment_on_project(cluster)
        edit = _edit_amount(cluster)
        next_year = _end_year(province)
        _record_contracts(province, next_year.projects["road"])
        _answer_support_offers(province)
        _sign_letters(province)
        _discuss_task(province)
        exchange.issue_edition()
        planner = province.browser("planner")
        for name, path in _LETTERS.items():
            (sealed / name).write_bytes(records.download(planner, path))
        stored = {
            "moment": moment,
            "year_end": records.year_end(province),
            "support_offers": records.support_offers(province),
            "seals": {file.name: records.seal(cluster, file.read_bytes()) for file in sorted(sealed.glob("*.pdf"))},
            "edit": edit,
            "conversations": records.conversations(province),
            "contracts": records.contracts(province),
            "withdrawals": records.withdrawals(province),
        }
        for name, office in (("province", province), ("cluster", cluster)):
            stored[name] = {
                "offers": records.project_offers(office),
                "projects": records.projects(office),
                "comments": records.comments(office),
                "downloads": exchange.downloads[name] | (_LETTERS if office is province else {}),
                "to_import": exchange.to_import[name],
            }
            assert office.engine.incidents() == []
    assert {offer["state"] for offer in stored["cluster"]["offers"]} == set(OfferState)
    assert {offer["state"] for offer in stored["support_offers"]} == set(SupportOfferState)
    return stored


def continue_work(urls, data_dir, sealed, stored):
    """Do the work that the tests will do after an upgrade, and describe its results in this release."""
    results = {"imported": {}}
    for name in UNITS:
        with open_installation(name, urls[name], data_dir / name, stored["moment"]) as office:
            files = [(sealed / file).read_bytes() for file in stored[name]["to_import"]]
            results["imported"][name] = records.import_files(office, files)
            if name == "cluster":
                results["cluster_plan"] = records.continue_cluster_plan(office)
                records.undo_edit(office, stored["edit"])
                results["undone"] = records.projects(office)
            else:
                records.expire_carry_over(office)
                results["expired"] = records.year_end(office)
    return results


class _Exchange:
    """The offers and answers between the two installations, which their staff send through the pages."""

    def __init__(self, province, cluster, sealed):
        self.province = Installation(province)
        self.cluster = Installation(cluster)
        self.sealed = sealed
        self.uids = {}
        self.downloads = {name: {} for name in UNITS}
        self.to_import = {name: [] for name in UNITS}
        connect(self.cluster, self.province)
        for installation in (self.province, self.cluster):
            certificate = installation.seal_key.certificate.public_bytes(Encoding.PEM)
            (sealed / f"{installation.office.unit}.crt").write_bytes(certificate)

    def answer_offers(self):
        """Leave an offer in every state at the cluster, and let the province import the answers."""
        province = self.province
        cluster = self.cluster
        province.receive(cluster.issue(f"call:{CLUSTER}:0"))
        self._offer("taken", "merged", "declined", "returned", "referred", "gone", "withdrawn", "replaced", "open")
        self._send_offers()
        self._answer("taken", "taken", "ตรงกับประเด็นการพัฒนา")
        (joint,) = cluster.content().every(Project)
        self._answer("merged", "merged", "พื้นที่ต่อเนื่องกัน", into=joint.uid)
        self._answer("declined", "declined", "เป็นภารกิจของจังหวัดเดียว")
        due = {"due:day": "8", "due:month": "12", "due:year": "2569"}
        self._answer("returned", "returned", "โปรดลดวงเงิน", **due)
        self._answer("referred", "referred", "เป็นภารกิจของกรม", funder="กรมเจ้าท่า")
        self._answer("gone", "taken", "ตามมติที่ประชุม")
        removed = cluster.content().every(Project)[-1]
        cluster.do(content.remove, removed.uid, revision=removed.revision, with_parts=True)

        province.withdraw_offer(self._offer_path(province, "withdrawn"))
        _set_amount(province.office, self.uids["replaced"], 990_000_35)
        province.submit("/offers", "/offers", uid=self.uids["replaced"], note="ปรับวงเงินตามราคากลาง")
        self._send_offers()

        _complete_with_comment(cluster.office, "close_gathering", "อีกสามจังหวัดยังไม่ส่ง")
        self._offer("kept")
        self._send_offers()
        cluster.office.do("planner", "settle_addendum", "carry_over", comment="พิจารณาปีหน้า")
        self._offer("late")
        self._send_offers()
        province.receive(cluster.issue(f"answers:{UNIT}:0"))

        self._answer("replaced", "declined", "วงเงินสูงเกินกรอบ")
        self._keep("answers.pdf", "cluster", "province", f"answers:{UNIT}:0")
        self._offer("unsent")
        self._keep("offers.pdf", "province", "cluster", f"offers:{CLUSTER}:0")

    def issue_edition(self):
        self._keep("edition.pdf", "province", "cluster", f"edition:{CLUSTER}:1")

    def _keep(self, file, sender, recipient, contents):
        """Issue a file that its recipient has not imported yet."""
        installation = getattr(self, sender)
        (self.sealed / file).write_bytes(installation.issue(contents))
        serial = installation.office.rows(IssuedFile)[-1].id
        self.downloads[sender][file] = f"{installation.url}/exchange/file?serial={serial}"
        self.to_import[recipient].append(file)

    def _offer(self, *keys):
        for key in keys:
            name, satang = _PROJECTS[key]
            self.uids[key] = self.province.do(content.add, Project(name=name)).item.uid
            activity = Activity(name=f"งานของ{name}", money=(Money(year=2028, satang=satang),))
            self.province.do(content.add, activity, parent=self.uids[key])
        self.province.submit("/offers", "/offers", uid=[self.uids[key] for key in keys], note="ใช้ร่วมกันทั้งกลุ่มจังหวัด")

    def _send_offers(self):
        self.cluster.receive(self.province.issue(f"offers:{CLUSTER}:0"))

    def _offer_path(self, installation, key):
        return f"/offers/{installation.office.rows(Offer, Offer.uid == self.uids[key])[-1].id}"

    def _answer(self, key, outcome, reason, **entries):
        path = self._offer_path(self.cluster, key)
        self.cluster.submit(path, path, outcome=outcome, reason=reason, **entries)


def _set_amount(office, project, satang):
    with office.work() as uow:
        activity = working_copy(uow, office.key).parts(project, Activity)[0]
        body = replace(activity.body, money=(Money(year=2028, satang=satang),))
        content.change(uow, office.key, activity.uid, body, revision=activity.revision)


def _joint_project(cluster):
    with cluster.engine.reading() as read:
        (project,) = working_copy(read, cluster.key).every(Project)
    return project.uid


def _edit_amount(cluster):
    """Change an amount, and return the first and last log entries of that edit."""
    first = cluster.rows(ContentChange)[-1].id + 1
    _set_amount(cluster, _joint_project(cluster), 1_111_111_11)
    return [first, cluster.rows(ContentChange)[-1].id]


def _comment_on_project(cluster):
    """Leave an answered comment and an open one."""
    project = _joint_project(cluster)
    with cluster.work() as uow:
        for text in ("วงเงินรวมค่าบำรุงรักษาแล้วหรือไม่", "ขอแผนที่แนวกันไฟ"):
            add_comment(uow, cluster.key, project, text, owner="planner", position=cluster.positions["planner"])
    answered = cluster.rows(ContentComment)[0]
    with cluster.work() as uow:
        settle_comment(uow, cluster.key, answered.id, "รวมแล้ว")


def _end_year(office):
    """Record a year end, reverse it and record it again. Then extend the carry-over and compensate a lapsed contract.

    Return the next year, which pays the compensation.
    """
    with office.work() as uow:
        year = funded_year(uow, UNIT, ENDED_YEAR, owner=AGENCY_UNIT)
        next_year = funded_year(uow, UNIT, ENDED_YEAR + 1)
        lines = [
            NewLine(uid, budget, paid=paid, committed=committed, shares={year.activities[uid]: budget})
            for uid, (budget, paid, committed) in _SPENDING.items()
        ]
        record_statement(uow, year.id, NewStatement("spending", office.today, lines))
        release_leftover(uow, year.id, {year.activities["lights"]: 100_000_49}, "ประหยัดจากการจัดซื้อ")
    records.record_year_end(office)
    with office.work() as uow:
        reverse_year_end(uow, year.id, "บันทึกก่อนได้รับหนังสือ")
    weir = year.activities["weir"]
    records.record_year_end(office, {weir: SettlementDecision(2_000_000_04, 500_000_11, "กันเงินได้บางส่วน")})
    with office.work() as uow:
        extend_carry_over(uow, year.id, dt.date(2027, 9, 30), "กค 0402.5/ว 12")
        cut = ProjectEdit("road", budgets={"paving": 6 * MILLION - 600_000_02})
        added = ProjectEdit(texts={"name": "ชดเชยงานฝาย"}, added=[("งวดสุดท้าย", 600_000_02)])
        change = send_change(uow, ChangeRequest(next_year.id, [cut, added], "งบประมาณพับไป", compensates=weir))
    office.approve(change)
    return next_year


def _contract_terms(number, *yearly_satang):
    shares = {ShareKey(year, "paving"): satang for year, satang in enumerate(yearly_satang, ENDED_YEAR + 1)}
    contractor = "บริษัท สมมติก่อสร้าง จำกัด"
    signed_on = dt.date(2026, 10, 5)
    return Terms(sum(yearly_satang), signed_on, number=number, contractor=contractor, is_company=True, shares=shares)


def _record_contracts(office, project_id):
    """Leave an amended contract that spans two years, a cancelled contract and a withdrawn one."""
    with office.work() as uow:
        amended = contracts.record_contract(uow, project_id, _contract_terms("1/2570", 2_000_000_15, 900_000_05))
        terms = _contract_terms("1/2570", 2_100_000_35, 900_000_05)
        contracts.amend_contract(uow, project_id, amended, terms, "เพิ่มงานไหล่ทาง", on=office.today)
        cancelled = contracts.record_contract(uow, project_id, _contract_terms("2/2570", 400_000_45))
        contracts.cancel_contract(uow, project_id, cancelled, 50_000_55, "ผู้รับจ้างทิ้งงาน", on=office.today)
        withdrawn = contracts.record_contract(uow, project_id, _contract_terms("3/2570", 300_000_65))
        contracts.withdraw_contract_version(uow, project_id, withdrawn, "บันทึกผิดโครงการ")


def _discuss_task(office):
    """Leave comments, questions and a granted request for time on the agency's task of proposing projects."""
    due = office.today + dt.timedelta(days=14)
    extended = due + dt.timedelta(days=7)
    with office.work() as uow:
        invite(uow, PLAN, [AGENCY], due=due)
    (task,) = office.engine.tasks(element_id="propose_projects")
    with office.work("agency") as uow:
        conversation.add_comment(uow, task.id, "แนบประมาณราคาแล้ว", files=[office.file("ประมาณราคา.pdf")])
        mistake = conversation.add_comment(uow, task.id, "ส่งรายงานแล้ว")
        conversation.withdraw_note(uow, mistake.id, "เขียนผิดงาน")
        question = conversation.ask_colleague(uow, task.id, "planner", "เสนอได้กี่โครงการ")
        conversation.ask_colleague(uow, task.id, "secretary", "คณะกรรมการจะประชุมเมื่อใด")
        request = request_time(uow, task.id, extended, Cause.DISASTER, "ติดภารกิจน้ำท่วม")
    with office.work() as uow:
        conversation.answer_question(uow, question.id, "ไม่จำกัดจำนวน")
        grant_time(uow, task.id, extended, request_id=request.id)


def _receive_support_offer(office, key, text, amount, *, has_ticket=True):
    fields = {"organisation": partnerships.PARTNER, "contact": "054 000 000", "text": text, "amount": amount}
    offer = SupportOffer(unit=UNIT, key=key, about="water", about_name="ก่อสร้างฝาย", **fields)
    source = SubmissionSource(f"sender-{key}", f"network-{key}", 5, 5)
    with office.work() as uow:
        return support.receive(uow, offer, source, text_key=key, has_ticket=has_ticket)


def _answer_support_offers(office):
    """Leave an offer of support in every state."""
    accepted = _receive_support_offer(office, "accepted", "สมทบค่าวัสดุ", 500_000_25)
    with office.work() as uow:
        agreements.create(uow, UNIT, partnerships.terms(uow), offer_id=accepted.id)
    declined = _receive_support_offer(office, "declined", "ป้ายโฆษณาริมฝาย", 80_000_50)
    (task,) = office.engine.tasks(instance_id=declined.instance_id)
    office.engine.complete(task.id, {"comment": "ไม่ตรงกับโครงการ"}, office.actor("planner"), comment="แจ้งผู้เสนอแล้ว")
    _receive_support_offer(office, "waiting", "ท่อส่งน้ำ", 0)
    _receive_support_offer(office, "held", "เครื่องสูบน้ำ", 12_000_75, has_ticket=False)


def _complete_with_comment(office, element, comment, **answers):
    office.engine.complete(office.task(element).id, answers, office.actor("planner"), comment=comment)


def draft_invitation(office):
    """Take the plan from its first task until the invitation to its public meeting waits for the governor."""
    office.do("planner", "work_plan", note="แผนงาน", questions="ข้อมูล")
    office.do("planner", "close_collection", comment="ปิดรับตามกำหนด")
    _complete_with_comment(office, "analysis", "ใช้ข้อมูลปี 2568", summary="วิเคราะห์")
    _complete_with_comment(office, "survey", "ยังขาดสองอำเภอ", respondents=10, summary="สำรวจ")
    with office.work() as uow:
        content.add(uow, PLAN, chapter("สภาพทั่วไป", "จังหวัดมีฝาย 12 แห่ง"))
    office.do("planner", "draft", edition=1, comment="เอกสารประกอบจะส่งตามไป")
    meeting = {"meeting_date": office.today + dt.timedelta(days=7), "place": "หอประชุม", "channel": "onsite"}
    office.do("planner", "plan_meeting", **meeting, invitations=office.task("plan_meeting").variables["suggested"])
    office.skip_printing()


def _sign_letters(office):
    """Let the governor sign the invitation to the plan's public meeting, and the submission of the action plan."""
    draft_invitation(office)
    office.do("governor", "sign_invitation", "sign")
    office.open_action_plan()
    office.play_to("record_letter")
    office.key = PLAN
