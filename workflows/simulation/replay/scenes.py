"""Builds the scenes of a plan's steps with sample form answers, so that a script gives only the dates.

A scene is the completion of one task at a given time. In the answers to a list, the key "*" applies to every row.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from saanphaen.workflows.plans.states import FileRole
from saanphaen.workflows.simulation.replay.script import Scene, at

ALL_PLAN_FILES = (FileRole.PLAN, FileRole.FORMS, FileRole.MINUTES, FileRole.SURVEY)
# The files to upload for a plan with structured content. Its forms are generated from that content.
FILES_WITHOUT_FORMS = tuple(role for role in ALL_PLAN_FILES if role is not FileRole.FORMS)
EVERYONE_ATTENDED = {"*": {"status": "attended"}}


@dataclass(frozen=True, slots=True, kw_only=True)
class ConsultationDates:
    """The ISO dates of a consultation's steps."""

    planned: str
    # when the invitation was signed
    signed: str
    meeting: str  # the date announced in the invitation
    held: str
    answered: str
    amended: str | None = None  # None: no opinion was accepted
    written_opinions: tuple[tuple[str, str], ...] = ()  # the position and date of each opinion given before the meeting


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanTimeline:
    """The ISO dates on which the plan of a province or cluster went through its steps."""

    # the plan's key, `cycle/unit`
    key: str
    # the decision to revise the plan
    review: str
    draft: str
    committee: str
    sign: str
    announce: str
    consultation: ConsultationDates | None
    letter_prefix: str  # the prefix of the unit's document numbers
    work_plan: str | None = None  # only for a province
    data_replies: tuple[tuple[str, str], ...] = ()  # the position and date of each reply to the data request
    data_collection_closed: str | None = None
    analysis: str | None = None
    survey: str | None = None
    # when the province sent its projects to its cluster
    cluster_input: str | None = None
    consolidate: str | None = None  # only for a cluster


def plan_scenes(timeline: PlanTimeline) -> Iterator[Scene]:
    """Return the scenes of a plan from the review decision to its announcement."""
    key = timeline.key
    yield Scene(
        at=at(timeline.review),
        key=key,
        element="decide_review",
        outcome="revise",
        variables=meeting_answers("1/2568", timeline.review),
    )
    yield from _preparation_scenes(timeline)
    changed = timeline.consultation is not None
    yield Scene(
        at=at(timeline.draft), key=key, element="draft", upload=ALL_PLAN_FILES, variables={"substance_changed": changed}
    )
    if timeline.consultation is not None:
        yield from _consultation_scenes(key, timeline.consultation, timeline.letter_prefix)
    yield Scene(
        at=at(timeline.committee),
        key=key,
        element="committee_resolution",
        outcome="approve",
        variables=meeting_answers("2/2568", timeline.committee),
    )
    yield Scene(
        at=at(timeline.sign, "15:30"),
        key=key,
        element="sign_submission",
        outcome="sign",
        variables={"document_number": f"{timeline.letter_prefix}/1570", "document_date": day(timeline.sign)},
    )
    yield Scene(
        at=at(timeline.announce),
        key=key,
        element="announce",
        variables={
            "announced_on": day(timeline.announce),
            "url": f"https://example.go.th/{key.rpartition('/')[2].lower()}/plan",
            # eMENSCR is the national monitoring system.
            "emenscr_code": "",
            "notified": True,
        },
    )


def meeting_answers(number: str, held_on: str) -> dict[str, object]:
    """Return the form answers for the number and date of a committee meeting."""
    return {"meeting_no": number, "meeting_date": day(held_on)}


def day(text: str) -> dt.date:
    """Parse an ISO date."""
    return dt.date.fromisoformat(text)


def outcomes(default_decision: str, exceptions: Mapping[str, Mapping[str, object]] | None = None) -> dict[str, object]:
    """Return an outcome for every plan, with exceptions by unit."""
    return {"*": {"decision": default_decision}, **(exceptions or {})}


def _preparation_scenes(timeline: PlanTimeline) -> Iterable[Scene]:
    key = timeline.key
    if timeline.work_plan is not None:
        yield Scene(
            at=at(timeline.work_plan),
            key=key,
            element="work_plan",
            variables={
                "note": "ประชุมคณะทำงานทุกสัปดาห์ รวบรวมข้อมูลภายในสิ้นเดือนมิถุนายน",
                "questions": "ผลการดำเนินงานที่ผ่านมา ปัญหาและความต้องการของพื้นที่ โครงการที่พร้อมดำเนินการ",
            },
        )
    for office, returned in timeline.data_replies:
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
    if timeline.data_collection_closed is not None:
        yield Scene(
            at=at(timeline.data_collection_closed, "16:00"),
            key=key,
            element="close_collection",
            comment="ปิดรับตามกำหนด หน่วยงานที่ยังไม่ส่งให้ส่งเป็นข้อมูลเพิ่มเติม",
        )
    if timeline.analysis is not None:
        yield Scene(
            at=at(timeline.analysis),
            key=key,
            element="analysis",
            variables={"summary": "รายได้ครัวเรือนเพิ่มขึ้น แต่ฝุ่นละอองและน้ำท่วมยังเป็นปัญหาหลัก"},
        )
    if timeline.survey is not None:
        yield Scene(
            at=at(timeline.survey),
            key=key,
            element="survey",
            variables={"respondents": 412, "summary": "ประชาชนให้ความสำคัญกับน้ำ รายได้ และคุณภาพอากาศ"},
        )
    if timeline.cluster_input is not None:
        yield Scene(
            at=at(timeline.cluster_input, "09:30"),
            key=key,
            element="cluster_input",
            variables={
                "projects": "เส้นทางท่องเที่ยวเชื่อมโยงสี่จังหวัด\nป้องกันไฟป่าแนวเขตต่อเนื่อง",
                "summary": "ทุกโครงการมีพื้นที่ดำเนินการมากกว่าหนึ่งจังหวัด",
            },
        )
    if timeline.consolidate is not None:
        yield Scene(
            at=at(timeline.consolidate),
            key=key,
            element="consolidate",
            variables={
                "duplicates": "โครงการป้องกันไฟป่าของสองจังหวัดรวมเป็นโครงการเดียว",
                "note": "รวมรายการตามประเด็นการพัฒนาแล้ว",
            },
        )


def _consultation_scenes(key: str, consultation: ConsultationDates, letter_prefix: str) -> Iterable[Scene]:
    yield Scene(
        at=at(consultation.planned, "14:00"),
        key=key,
        element="plan_meeting",
        variables={
            "meeting_date": day(consultation.meeting),
            "place": "หอประชุมศาลากลาง",
            "channel": "hybrid",
            "invitations": _INVITED,
        },
    )
    yield Scene(
        at=at(consultation.signed),
        key=key,
        element="sign_invitation",
        outcome="sign",
        variables={"document_number": f"{letter_prefix}/ว 812", "document_date": day(consultation.signed)},
    )
    for office, written_on in consultation.written_opinions:
        yield Scene(
            at=at(written_on, "15:00"),
            key=key,
            element="give_opinion",
            office=office,
            variables={"opinions": [{"on_what": "ตัวชี้วัดรายได้เกษตรกร", "text": "ขอให้ใช้ข้อมูลฐานปีล่าสุด"}]},
        )
    yield Scene(
        at=at(consultation.held, "16:00"),
        key=key,
        element="hold_meeting",
        variables={
            "held_on": day(consultation.held),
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
    is_accepted = consultation.amended is not None
    answer = {"disposition": "accepted" if is_accepted else "declined"}
    answer["reason"] = "ปรับในบทที่ 3 แล้ว" if is_accepted else "มีอยู่แล้วในแผนงานของกระทรวง"
    yield Scene(at=at(consultation.answered), key=key, element="answer", variables={"answers": {"*": answer}})
    if consultation.amended is not None:
        yield Scene(at=at(consultation.amended, "15:00"), key=key, element="amend_draft", upload=ALL_PLAN_FILES)


_INVITED = [
    {"sector": "regional", "name": "สำนักงานพาณิชย์จังหวัด (สมมติ)"},
    {"sector": "civil", "name": "กลุ่มผู้ใช้น้ำ (สมมติ)"},
    {"sector": "business", "name": "สภาอุตสาหกรรมจังหวัด (สมมติ)"},
]
