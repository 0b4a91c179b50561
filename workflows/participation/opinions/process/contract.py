"""The actions of the process `consultation`, and the steps that its diagram needs to record a round.

Administrators can edit the diagram, and this contract limits their changes. Each `Action` has a name and the ID of its
step in the standard diagram. Each `Reason` explains a requirement in English and Thai.
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.plans.rules.process_contracts import GIVES_ANSWERS, STORES_ANSWERS
from saanphaen.workflows.processes.contracts import Action, Contract, Ground, Reason, Required, required_after

OPEN: Final = Action("consultation.open", "open")
PLAN_MEETING: Final = Action("consultation.plan_meeting", "plan_meeting")
SIGN_INVITATION: Final = Action("consultation.sign_invitation", "sign_invitation")
INVITE: Final = Action("consultation.invite", "invite")
GIVE_OPINION: Final = Action("consultation.give_opinion", "give_opinion")
KEEP_OPINIONS: Final = Action("consultation.keep_opinions", "keep_opinion")
HOLD_MEETING: Final = Action("consultation.hold_meeting", "hold_meeting")
KEEP_MINUTES: Final = Action("consultation.keep_minutes", "keep_minutes")
COUNT_OPINIONS: Final = Action("consultation.count_opinions", "count_opinions")
CHECK_CLOSING: Final = Action("consultation.check_closing", "window_open")
AWAIT_CLOSING: Final = Action("consultation.await_closing", "window_closes")
ANSWER: Final = Action("consultation.answer", "answer")
CLOSE_ANSWERS: Final = Action("consultation.close_answers", "keep_answers")
RELEASE_ANSWERS: Final = Action("consultation.release_answers", "publish_answers")
PUBLISH: Final = Action("consultation.publish", "publish")
CLOSE: Final = Action("consultation.close", "close")

_OPENS_ROUND: Final = Reason(
    Ground.RECORD,
    "This step opens the round of consultation in which the invitations and opinions are stored.",
    "ขั้นตอนนี้เปิดรอบการรับฟังความคิดเห็น ซึ่งใช้เก็บรายชื่อผู้รับเชิญและความคิดเห็น",
)
_INVITES: Final = Reason(
    Ground.RECORD,
    "This step sends the signed invitation and opens the public comment period, before the meeting is held.",
    "ขั้นตอนนี้ส่งหนังสือเชิญที่ลงนามแล้วและเปิดรับความคิดเห็นจากประชาชนก่อนการประชุม",
)
_CHECKS_CLOSING: Final = Reason(
    Ground.RECORD,
    "A case can wait for the end of the public comment period only if it is still open, which is checked here.",
    "ระบบจะรอวันปิดรับความคิดเห็นได้เฉพาะเมื่อยังเปิดรับอยู่ ซึ่งตรวจที่ขั้นตอนนี้",
)
_CLOSES_ANSWERS: Final = Reason(
    Ground.RECORD,
    "This step finds out from the answers whether the draft must be amended before they are published.",
    "ขั้นตอนนี้ตรวจจากคำชี้แจงว่าต้องปรับร่างแผนก่อนเผยแพร่หรือไม่",
)
_WAITS: Final = Reason(
    Ground.RECORD,
    "The case waits here until the public comment period ends. Without this step, it counts the opinions endlessly.",
    "เรื่องจะรอที่ขั้นตอนนี้จนปิดรับความคิดเห็นจากประชาชน หากไม่มี ระบบจะนับความคิดเห็นซ้ำไม่สิ้นสุด",
)
_PUBLISHES: Final = Reason(
    Ground.RECORD,
    "This step publishes the answers that were released, and tells the invited offices.",
    "ขั้นตอนนี้เผยแพร่คำชี้แจงที่ยืนยันแล้ว และแจ้งหน่วยงานที่ได้รับเชิญ",
)
_CLOSES_ROUND: Final = Reason(
    Ground.RECORD,
    "This step closes the round of consultation. Without it, the round stays open in the plan's record.",
    "ขั้นตอนนี้ปิดรอบการรับฟังความคิดเห็น หากไม่มี รอบนี้จะยังค้างอยู่ในแฟ้มแผน",
)

CONSULTATION: Final = Contract(
    "consultation",
    (
        OPEN,
        PLAN_MEETING,
        SIGN_INVITATION,
        INVITE,
        GIVE_OPINION,
        KEEP_OPINIONS,
        HOLD_MEETING,
        KEEP_MINUTES,
        COUNT_OPINIONS,
        CHECK_CLOSING,
        AWAIT_CLOSING,
        ANSWER,
        CLOSE_ANSWERS,
        RELEASE_ANSWERS,
        PUBLISH,
        CLOSE,
    ),
    (
        Required(OPEN, _OPENS_ROUND, before=(PLAN_MEETING, INVITE, KEEP_MINUTES, CLOSE)),
        Required(PLAN_MEETING, GIVES_ANSWERS, before=(INVITE,)),
        required_after(INVITE, SIGN_INVITATION, _INVITES, HOLD_MEETING),
        required_after(KEEP_OPINIONS, GIVE_OPINION, STORES_ANSWERS),
        required_after(KEEP_MINUTES, HOLD_MEETING, STORES_ANSWERS),
        Required(CHECK_CLOSING, _CHECKS_CLOSING, before=(AWAIT_CLOSING,)),
        Required(AWAIT_CLOSING, _WAITS, before=(COUNT_OPINIONS,), after=COUNT_OPINIONS),
        Required(CLOSE_ANSWERS, _CLOSES_ANSWERS, before=(RELEASE_ANSWERS,), after=ANSWER),
        required_after(PUBLISH, RELEASE_ANSWERS, _PUBLISHES, CLOSE),
        required_after(CLOSE, OPEN, _CLOSES_ROUND),
    ),
)
