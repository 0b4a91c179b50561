"""One staff list serves the whole country, and national bodies never become offices of a province."""

from __future__ import annotations

import pytest

from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.staff_import.national_bodies import find_national_body, may_be_national
from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices, propose
from saanphaen.workflows.organization.staff_import.questions import QuestionKind
from saanphaen.workflows.organization.staff_import.reasons import StaffImportReason
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownOffice, KnownPerson, RegisterSnapshot
from tests.support.organization.staff_lists import (
    ANALYST,
    NOW,
    STRATEGY,
    known_term,
    open_question_of,
    proposed,
    register,
    staff_line,
)

FISHERIES = KnownOffice("TH-55-A1", UnitKind.AGENCY, "สำนักงานประมงจังหวัดน่าน")
BODIES = [
    ("สำนักงานสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ", ANALYST, "nesdc@TH"),
    ("กองยุทธศาสตร์การพัฒนาพื้นที่ สศช.", ANALYST, "nesdc@TH"),
    ("สำนักงานสภาพัฒนาการเศรษฐกิจฯ", ANALYST, "nesdc@TH"),
    ("ฝ่ายเลขานุการ ก.น.บ.", ANALYST, "policy_committee@TH"),
    ("คณะกรรมการนโยบายการบริหารงานจังหวัดและกลุ่มจังหวัดแบบบูรณาการ", ANALYST, "policy_committee@TH"),
    ("ทีมบูรณาการกลาง กระทรวงมหาดไทย", ANALYST, "central_team@TH"),
    ("สำนักงบฯ", ANALYST, "budget_bureau@TH"),
    ("สงป.", ANALYST, "budget_bureau@TH"),
    ("สำนักเลขาธิการคณะรัฐมนตรี", ANALYST, "cabinet@TH"),
    ("สำนักงบประมาณ", "นักวิเคราะห์งบประมาณชำนาญการ", "budget_bureau@TH"),
    ("กองจัดทำงบประมาณเขตพื้นที่ 15", "นักวิเคราะห์งบประมาณ", "budget_bureau@TH"),
    ("อ.ก.น.บ. ภาคเหนือ", ANALYST, "regional_subcommittee@NORTH"),
    ("อ.ก.น.บ.ภาคตะวันออกเฉียงเหนือ", ANALYST, "regional_subcommittee@NORTHEAST"),
    ("อ.ก.น.บ. ภาคใต้ชายแดน", ANALYST, "regional_subcommittee@SOUTHERN_BORDER"),
]


def country() -> RegisterSnapshot:
    return RegisterSnapshot(NATION, NOW, {FISHERIES.code: FISHERIES}, {}, [])


def positions(proposal) -> list[str | None]:
    found = {number: term.position for term in proposal.terms for number in term.lines}
    return [found.get(number) for number in range(len(proposal.lines))]


@pytest.mark.parametrize(("office", "title", "position"), BODIES)
def test_a_national_body_gets_its_role_in_the_country_s_list_and_is_rejected_in_a_unit_s(office, title, position):
    line = staff_line("นายธีระ สมมติ", title, office)

    assert positions(proposed(line, known=country())) == [position]
    for unit in ("TH-55", "NU2"):
        proposal = proposed(line, known=country().narrowed_to(unit))
        assert (proposal.whys[0].reason, proposal.offices) == (StaffImportReason.NATIONAL, [])


@pytest.mark.parametrize(
    "office",
    [
        "กรมการปกครอง",
        "สำนักงานปลัดกระทรวงมหาดไทย",
        "สำนักงานทรัพยากรน้ำแห่งชาติ",
        "กองพัฒนาจังหวัด สศช.",
        "กองแผนงาน กรมชลประทาน",
        "สำนักนโยบายและแผน สำนักงานปลัดกระทรวงมหาดไทย",
        "สำนักพัฒนาและส่งเสริมการบริหารราชการจังหวัด",
        "สำนักงบประมาณ มหาวิทยาลัยราชภัฏน่าน",
        "คณะอนุกรรมการบูรณาการแผน ก.บ.จ.น่าน",
    ],
)
def test_what_may_be_a_national_body_is_a_question_in_every_list(office) -> None:
    line = staff_line("นายธีระ สมมติ", ANALYST, office, area="น่าน")

    for proposal in (proposed(line, known=country().narrowed_to("TH-55")), proposed(line, known=country())):
        assert (proposal.whys[0].reason, proposal.offices) == (StaffImportReason.OPEN, [])


@pytest.mark.parametrize(
    "office",
    [
        "โรงพยาบาลทุ่งสง ปฐมภูมิ",
        "แขวงทางหลวงน่าน กรมทางหลวง",
        "สำนักงานประมงจังหวัด กรมประมง",
        "สำนักงานคณะกรรมการการเลือกตั้งประจำจังหวัด",
    ],
)
def test_a_provincial_office_is_not_taken_for_a_national_body(office) -> None:
    assert (may_be_national(office), find_national_body(office, ANALYST)) == (False, None)


@pytest.mark.parametrize(
    ("office", "title"),
    [("สำนักงบประมาณ", "กรรมการ ก.น.บ."), ("กรมชลประทาน", "ผู้ประสานงาน สศช."), ("", "ผู้ประสานงาน สศช.")],
)
def test_a_job_title_gives_a_national_role_only_through_an_answer(office, title) -> None:
    line = staff_line("นายธีระ สมมติ", title, office)

    proposal = proposed(line, known=country())

    (question,) = proposal.questions
    assert positions(proposal) == [None]
    assert title.rstrip(".") in question.words
    assert positions(proposed(line, known=country(), answers={question.key: "at:nesdc@TH"})) == ["nesdc@TH"]


@pytest.mark.parametrize("email", ["own@example.go.th", "real@example.go.th", None])
def test_a_list_asks_before_it_promotes_an_account_that_a_unit_invited(email) -> None:
    person = KnownPerson("p", "นายธีระ สมมติ", "own@example.go.th", has_unchecked_address=True)
    known = register([person], [known_term(1, "p", STRATEGY, title=ANALYST)])
    deputy = staff_line(person.name, "รองผู้ว่าราชการจังหวัด", "จังหวัดลำปาง", email=email)
    planner = staff_line(person.name, ANALYST, "กลุ่มงานยุทธศาสตร์ฯ", email=email)

    proposal = proposed(deputy, known=known)

    question = open_question_of(proposal, QuestionKind.PERSON)
    assert (positions(proposal), question.unchecked_emails) == ([None], (person.email,))
    answers = {question.key: "person:p", "move:0": f"instead:{STRATEGY}"}
    assert positions(proposed(deputy, known=known, answers=answers)) == ["deputy_governor@TH-52"]
    assert proposed(planner, known=known).people[0].person == person


def test_a_provincial_officer_or_a_driver_gets_no_national_role() -> None:
    proposal = proposed(
        staff_line("นายหนึ่ง สมมติ", "ผู้ประสานงาน สศช.", FISHERIES.name),
        staff_line("นายสอง สมมติ", "พนักงานขับรถยนต์", "สศช."),
        staff_line("นายสี่ สมมติ", "พนักงานขับรถยนต์ สศช.", "สศช."),
        staff_line("นายสาม สมมติ", ANALYST, "สศช."),
        known=country(),
    )

    assert positions(proposal) == ["agency@TH-55-A1", None, None, "nesdc@TH"]


def test_answers_place_an_office_in_a_province_and_a_sub_committee_in_its_region() -> None:
    lines = staff_line("นายหนึ่ง สมมติ", ANALYST, "โรงพยาบาลแพร่"), staff_line("นายสอง สมมติ", ANALYST, "อ.ก.น.บ.")
    hospital, committee = proposed(*lines, known=country()).questions
    assert hospital.options[0] == "in:TH-54"
    assert not any(option.startswith("in:") or "admin" in option for option in committee.options)

    answers = {hospital.key: "in:TH-54", committee.key: "at:regional_subcommittee@SOUTH"}
    proposal = proposed(*lines, known=country(), answers=answers)

    assert [(office.province, office.name) for office in proposal.offices] == [("TH-54", "โรงพยาบาลแพร่")]
    assert positions(proposal)[1] == "regional_subcommittee@SOUTH"
    forged = proposed(*lines, known=country(), answers={committee.key: "at:system_admin@TH"})
    assert positions(forged) == [None, None]


@pytest.mark.parametrize(
    "text",
    [
        (
            "ชื่อ-สกุล,ตำแหน่ง,หน่วยงาน\nนายหนึ่ง สมมติ,{0},สนง.เกษตร จ.น่าน\nนายสอง สมมติ,{0},สำนักงานเกษตรจังหวัดแพร่\n"
            "นายสาม สมมติ,{0},สศช."
        ),
        (
            "จังหวัด,ชื่อ-สกุล,ตำแหน่ง,หน่วยงาน\nน่าน,นายหนึ่ง สมมติ,{0},สำนักงานเกษตรจังหวัด\n"
            "แพร่,นายสอง สมมติ,{0},สำนักงานเกษตรจังหวัด\nส่วนกลาง,นายสาม สมมติ,{0},สศช."
        ),
        (
            "ชื่อ-สกุล,ตำแหน่ง,หน่วยงาน\nจังหวัดน่าน,,\nนายหนึ่ง สมมติ,{0},สำนักงานเกษตรจังหวัด\n"
            "จังหวัดแพร่,,\nนายสอง สมมติ,{0},สำนักงานเกษตรจังหวัด\nนายสาม สมมติ,{0},สศช."
        ),
    ],
    ids=["in the office", "in a column", "in a heading"],
)
def test_each_province_gets_its_own_office(text) -> None:
    unplaced = ("," if text.startswith("จังหวัด") else "") + "นายสี่ สมมติ,นิติกร,กรมที่ดิน"
    staff_list = read_staff(f"{text.format(ANALYST)}\n{unplaced}".encode(), province=NATION)

    proposal = propose(staff_list, country(), StaffImportChoices(), may_staff=bool)

    assert [(office.province, office.name) for office in proposal.offices] == [
        ("TH-55", "สำนักงานเกษตรจังหวัดน่าน"),
        ("TH-54", "สำนักงานเกษตรจังหวัดแพร่"),
    ]
    assert positions(proposal) == [*(f"agency@{office.mark}" for office in proposal.offices), "nesdc@TH", None]


def test_heads_and_planners_go_to_their_province_or_cluster() -> None:
    proposal = proposed(
        staff_line("นายหนึ่ง สมมติ", "ผู้ว่าราชการจังหวัดน่าน", "กระทรวงมหาดไทย"),
        staff_line("นายสอง สมมติ", ANALYST, "กลุ่มงานยุทธศาสตร์ฯ สำนักงานจังหวัดแพร่"),
        staff_line("นายสาม สมมติ", ANALYST, "กลุ่มงานบริหารยุทธศาสตร์กลุ่มจังหวัดภาคเหนือตอนบน 2"),
        staff_line("นายสี่ สมมติ", "หัวหน้าสำนักงานจังหวัด", "พะเยา"),
        known=country(),
    )

    assert positions(proposal) == [
        "governor@TH-55",
        "province_strategy@TH-54",
        "cluster_office@NU2",
        "province_office_head@TH-56",
    ]
