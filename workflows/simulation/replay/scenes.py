"""Builds the scenes of a plan's steps with sample form answers, so that a script needs to give only the dates."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from workflows.plans.states import FileRole
from workflows.simulation.replay.script import Scene, at

ALL_PLAN_FILES = (FileRole.PLAN, FileRole.FORMS, FileRole.MINUTES, FileRole.SURVEY)
# The files to upload for a plan with structured content. Its forms are generated from that content.
FILES_WITHOUT_FORMS = tuple(role for role in ALL_PLAN_FILES if role is not FileRole.FORMS)
EVERYONE_ATTENDED = {"*": {"status": "attended"}}


@dataclass(frozen=True, slots=True, kw_only=True)
class ConsultationDates:
    """The ISO dates of a consultation's steps."""

    planned: str
    signed: str
    meeting: str  # the date announced in the invitation
    held: str
    answered: str
    amended: str | None = None  # None: no opinion was accepted
    written: tuple[tuple[str, str], ...] = ()  # the position and date of each opinion given before the meeting


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanYear:
    """The ISO dates on which the plan of a province or cluster went through its steps."""

    key: str
    review: str
    draft: str
    committee: str
    sign: str
    announce: str
    hearing: ConsultationDates | None
    letter: str  # the prefix of the unit's document numbers
    work_plan: str | None = None  # only for a province
    returns: tuple[tuple[str, str], ...] = ()  # the position and date of each reply to the data request
    closes_returns: str | None = None
    analysis: str | None = None
    survey: str | None = None
    cluster_input: str | None = None
    consolidate: str | None = None  # only for a cluster


def scenes_of(year: PlanYear) -> Iterator[Scene]:
    """Return the scenes of a plan from the review decision to its announcement."""
    key = year.key
    yield Scene(
        at=at(year.review),
        key=key,
        element="decide_review",
        outcome="revise",
        variables=meeting("1/2568", year.review),
    )
    yield from _preparation_scenes(year)
    changed = year.hearing is not None
    yield Scene(
        at=at(year.draft), key=key, element="draft", upload=ALL_PLAN_FILES, variables={"substance_changed": changed}
    )
    if year.hearing is not None:
        yield from _consultation_scenes(key, year.hearing, year.letter)
    yield Scene(
        at=at(year.committee),
        key=key,
        element="committee_resolution",
        outcome="approve",
        variables=meeting("2/2568", year.committee),
    )
    yield Scene(
        at=at(year.sign, "15:30"),
        key=key,
        element="sign_submission",
        outcome="sign",
        variables={"document_number": f"{year.letter}/1570", "document_date": day(year.sign)},
    )
    yield Scene(
        at=at(year.announce),
        key=key,
        element="announce",
        variables={
            "announced_on": day(year.announce),
            "url": f"https://example.go.th/{key.rpartition('/')[2].lower()}/plan",
            "emenscr_code": "",
            "notified": True,
        },
    )


def meeting(number: str, held_on: str) -> dict[str, object]:
    """Return the form answers for the number and date of a committee meeting."""
    return {"meeting_no": number, "meeting_date": day(held_on)}


def day(text: str) -> dt.date:
    """Parse an ISO date."""
    return dt.date.fromisoformat(text)


def outcomes(default_decision: str, exceptions: Mapping[str, Mapping[str, object]] | None = None) -> dict[str, object]:
    """Return an outcome for every plan, with exceptions by unit."""
    return {"*": {"decision": default_decision}, **(exceptions or {})}


def _preparation_scenes(year: PlanYear) -> Iterable[Scene]:
    key = year.key
    if year.work_plan is not None:
        yield Scene(
            at=at(year.work_plan),
            key=key,
            element="work_plan",
            variables={
                "note": "ประชุมคณะทำงานทุกสัปดาห์ รวบรวมข้อมูลภายในสิ้นเดือนมิถุนายน",
                "questions": "ผลการดำเนินงานที่ผ่านมา ปัญหาและความต้องการของพื้นที่ โครงการที่พร้อมดำเนินการ",
            },
        )
    for office, returned in year.returns:
        yield Scene(
            at=at(returned, "14:00"),
            key=key,
            element="return_data",
            office=office,
            variables={
                "summary": "ผลการดำเนินงานเป็นไปตามเป้าหมายร้อยละ 82",
                "needs": "แหล่งน้ำเพื่อการเกษตร ถนนเชื่อมแหล่งผลิต",
                "source": "ทะเบียนของหน่วยงาน ณ 31 พ.ค. 2568",
            },
        )
    if year.closes_returns is not None:
        yield Scene(
            at=at(year.closes_returns, "16:00"),
            key=key,
            element="close_collection",
            comment="ปิดรับตามกำหนด หน่วยงานที่ยังไม่ส่งให้ส่งเป็นข้อมูลเพิ่มเติม",
        )
    if year.analysis is not None:
        yield Scene(
            at=at(year.analysis),
            key=key,
            element="analysis",
            variables={"summary": "รายได้ครัวเรือนเพิ่มขึ้น แต่ฝุ่นละอองและน้ำท่วมยังเป็นปัญหาหลัก"},
        )
    if year.survey is not None:
        yield Scene(
            at=at(year.survey),
            key=key,
            element="survey",
            variables={"respondents": 412, "summary": "ประชาชนให้ความสำคัญกับน้ำ รายได้ และคุณภาพอากาศ"},
        )
    if year.cluster_input is not None:
        yield Scene(
            at=at(year.cluster_input, "09:30"),
            key=key,
            element="cluster_input",
            variables={
                "projects": "เส้นทางท่องเที่ยวเชื่อมโยงสี่จังหวัด\nป้องกันไฟป่าแนวเขตต่อเนื่อง",
                "summary": "ทุกโครงการมีพื้นที่ดำเนินการมากกว่าหนึ่งจังหวัด",
            },
        )
    if year.consolidate is not None:
        yield Scene(
            at=at(year.consolidate),
            key=key,
            element="consolidate",
            variables={
                "duplicates": "โครงการป้องกันไฟป่าของสองจังหวัดรวมเป็นโครงการเดียว",
                "note": "รวมรายการตามประเด็นการพัฒนาแล้ว",
            },
        )


def _consultation_scenes(key: str, hearing: ConsultationDates, letter_prefix: str) -> Iterable[Scene]:
    yield Scene(
        at=at(hearing.planned, "14:00"),
        key=key,
        element="plan_meeting",
        variables={
            "meeting_date": day(hearing.meeting),
            "place": "หอประชุมศาลากลาง",
            "channel": "hybrid",
            "invitations": _INVITED,
        },
    )
    yield Scene(
        at=at(hearing.signed),
        key=key,
        element="sign_invitation",
        outcome="sign",
        variables={"document_number": f"{letter_prefix}/ว 812", "document_date": day(hearing.signed)},
    )
    for office, written_on in hearing.written:
        yield Scene(
            at=at(written_on, "15:00"),
            key=key,
            element="give_opinion",
            office=office,
            variables={"opinions": [{"on_what": "ตัวชี้วัดรายได้เกษตรกร", "text": "ขอให้ใช้ข้อมูลฐานปีล่าสุด"}]},
        )
    yield Scene(
        at=at(hearing.held, "16:00"),
        key=key,
        element="hold_meeting",
        variables={
            "held_on": day(hearing.held),
            "attendance": EVERYONE_ATTENDED,
            "opinions": [
                {
                    "sector": "civil",
                    "speaker": "กลุ่มผู้ใช้น้ำ (สมมติ)",
                    "on_what": "โครงการแหล่งน้ำ",
                    "text": "ขอให้ลำดับพื้นที่แล้งซ้ำซากก่อน",
                }
            ],
            "summary": "ที่ประชุมเห็นพ้องกับประเด็นการพัฒนา",
        },
    )
    is_accepted = hearing.amended is not None
    answer = {"disposition": "accepted" if is_accepted else "declined"}
    answer["reason"] = "ปรับในบทที่ 3 แล้ว" if is_accepted else "มีอยู่แล้วในแผนงานของกระทรวง"
    yield Scene(at=at(hearing.answered), key=key, element="answer", variables={"answers": {"*": answer}})
    if hearing.amended is not None:
        yield Scene(at=at(hearing.amended, "15:00"), key=key, element="amend_draft", upload=ALL_PLAN_FILES)


_INVITED = [
    {"sector": "regional", "name": "สำนักงานพาณิชย์จังหวัด (สมมติ)"},
    {"sector": "civil", "name": "กลุ่มผู้ใช้น้ำ (สมมติ)"},
    {"sector": "business", "name": "สภาอุตสาหกรรมจังหวัด (สมมติ)"},
]
