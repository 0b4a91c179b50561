"""The steps that the diagrams of provincial and cluster plans must keep, so that a plan can be recorded.

A contract limits how administrators may edit a diagram. An `Action` pairs a purpose with the ID of the built-in step
that serves it. `required_after(a, b, reason, c)` requires step a after step b and before step c, and a `Reason` is the
explanation that the editor shows in English and Thai.

The steps that the law requires are marked in the diagrams, and a change of law can lift them. Here they only serve as
the steps after which something else is required.
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.processes.contracts import Action, Contract, Ground, Reason, Required, required_after

OPEN: Final = Action("plan.open", "open")
DECIDE_REVIEW: Final = Action("plan.decide_review", "decide_review")
RECORD_REVIEW: Final = Action("plan.record_decision", "record_review")
SIGN_UNCHANGED: Final = Action("plan.sign_unchanged", "sign_unchanged")
KEEP_UNCHANGED: Final = Action("plan.keep_unchanged", "keep_unchanged")
REPORT_UNCHANGED: Final = Action("plan.report_unchanged", "unchanged")
DRAFT: Final = Action("plan.draft", "draft")
RESOLVE: Final = Action("plan.resolve", "committee_resolution")
RECORD_RESOLUTION: Final = Action("plan.record_decision", "record_committee")
SIGN: Final = Action("plan.sign", "sign_submission")
SUBMIT: Final = Action("plan.submit", "submit")
REPORT_SUBMISSION: Final = Action("plan.report_submission", "submitted")
AWAIT_OUTCOME: Final = Action("plan.await_outcome", "await_outcome")
NOTE_OUTCOME: Final = Action("plan.note_outcome", "note_outcome")
ANSWER_REJECTION: Final = Action("plan.answer_rejection", "answer_rejection")
REPORT_OBJECTION: Final = Action("plan.report_objection", "objected")
END: Final = Action("plan.end", "end_plan")
REPORT_END: Final = Action("plan.report_end", "ended_told")
ENTER_ANNOUNCEMENT: Final = Action("plan.enter_announcement", "announce")
ANNOUNCE: Final = Action("plan.announce", "publish")
REQUEST_DATA: Final = Action("plan.request_data", "work_plan")
RETURN_DATA: Final = Action("plan.return_data", "return_data")
KEEP_RETURN: Final = Action("plan.keep_return", "keep_return")
COLLECT_PROPOSALS: Final = Action("plan.collect_proposals", "collect_proposals")
WRITE_INPUT: Final = Action("cluster.write_input", "cluster_input")
SUBMIT_INPUT: Final = Action("cluster.submit_input", "send_input")
AWAIT_ADDENDUM: Final = Action("cluster.await_addendum", "addendum_arrives")
DECIDE_ADDENDUM: Final = Action("cluster.decide_addendum", "settle_addendum")
SETTLE_ADDENDUM: Final = Action("cluster.settle_addendum", "keep_addendum")

OPENS_PLAN_RECORD: Final = Reason(
    Ground.RECORD,
    "This step opens the plan's file and links it to the case. The later steps write into that file.",
    "ขั้นตอนนี้เปิดแฟ้มแผนและเชื่อมกับเรื่อง ขั้นตอนถัดไปบันทึกข้อมูลลงในแฟ้มแผนนี้",
)
STORES_DECISION: Final = Reason(
    Ground.RECORD,
    "This step stores the decision that was just taken. Without it, the decision is not on record.",
    "ขั้นตอนนี้จัดเก็บผลการพิจารณาจากขั้นตอนก่อนหน้า หากไม่มี ผลการพิจารณาจะไม่ถูกบันทึก",
)
STORES_ANSWERS: Final = Reason(
    Ground.RECORD,
    "This step stores what was entered in the task before it. Without it, those entries are lost.",
    "ขั้นตอนนี้จัดเก็บข้อมูลที่กรอกในงานก่อนหน้า หากไม่มี ข้อมูลนั้นจะสูญหาย",
)
GIVES_ANSWERS: Final = Reason(
    Ground.RECORD,
    "A later step stores what is entered in this task, and has nothing to store without it.",
    "ขั้นตอนถัดไปจัดเก็บข้อมูลที่กรอกในงานนี้ หากไม่มีงานนี้ จะไม่มีข้อมูลให้จัดเก็บ",
)
_NAMES_EDITION: Final = Reason(
    Ground.RECORD,
    "This task names the edition of the plan on which the committee decides and which is then submitted.",
    "งานนี้ระบุร่างแผนฉบับที่คณะกรรมการจะพิจารณาและจะส่งให้ส่วนกลาง",
)
_SETS_STATE: Final = Reason(
    Ground.RECORD,
    "This step changes the state of the plan. Without it, the plan's record does not show what has happened.",
    "ขั้นตอนนี้ปรับสถานะของแผน หากไม่มี สถานะของแผนจะไม่ตรงกับที่เกิดขึ้นจริง",
)
_RECEIVES_ADDENDUM: Final = Reason(
    Ground.RECORD,
    "This step receives a province's late input. Without it, the cluster is asked to decide on nothing.",
    "ขั้นตอนนี้รับข้อมูลเพิ่มเติมจากจังหวัด หากไม่มี กลุ่มจังหวัดจะได้รับงานพิจารณาโดยไม่มีข้อมูล",
)
_NOTIFIES_REVIEW: Final = Reason(
    Ground.RECORD,
    "The national review waits for this message about the plan. Without it, the cycle never ends.",
    "การพิจารณาของส่วนกลางรอรับแจ้งเรื่องแผนจากขั้นตอนนี้ หากไม่มี รอบการจัดทำแผนจะไม่สิ้นสุด",
)

SUBMISSION_ACTIONS: Final = (
    RESOLVE,
    RECORD_RESOLUTION,
    SIGN,
    SUBMIT,
    REPORT_SUBMISSION,
    AWAIT_OUTCOME,
    NOTE_OUTCOME,
    ANSWER_REJECTION,
    REPORT_OBJECTION,
    END,
    REPORT_END,
    ENTER_ANNOUNCEMENT,
    ANNOUNCE,
)
"""The actions that every kind of plan has, from its committee's resolution to its announcement."""
SUBMISSION_REQUIREMENTS: Final = (
    required_after(RECORD_RESOLUTION, RESOLVE, STORES_DECISION, SUBMIT),
    required_after(SUBMIT, SIGN, _SETS_STATE, REPORT_SUBMISSION),
    required_after(REPORT_SUBMISSION, SUBMIT, _NOTIFIES_REVIEW, AWAIT_OUTCOME),
    required_after(NOTE_OUTCOME, AWAIT_OUTCOME, _SETS_STATE, ANNOUNCE),
    required_after(
        REPORT_OBJECTION, ANSWER_REJECTION, _NOTIFIES_REVIEW, AWAIT_OUTCOME, when={"answer.outcome": "object"}
    ),
    required_after(END, ANSWER_REJECTION, _SETS_STATE, when={"answer.outcome": "end"}),
    required_after(REPORT_END, ANSWER_REJECTION, _NOTIFIES_REVIEW, when={"answer.outcome": "end"}),
    Required(ENTER_ANNOUNCEMENT, GIVES_ANSWERS, before=(ANNOUNCE,)),
    required_after(ANNOUNCE, ENTER_ANNOUNCEMENT, _SETS_STATE),
)
_ACTIONS: Final = (
    OPEN,
    DECIDE_REVIEW,
    RECORD_REVIEW,
    SIGN_UNCHANGED,
    KEEP_UNCHANGED,
    REPORT_UNCHANGED,
    DRAFT,
    *SUBMISSION_ACTIONS,
)
_REQUIREMENTS: Final = (
    Required(OPEN, OPENS_PLAN_RECORD, before=(RECORD_REVIEW, RECORD_RESOLUTION, SUBMIT)),
    required_after(RECORD_REVIEW, DECIDE_REVIEW, STORES_DECISION),
    required_after(KEEP_UNCHANGED, SIGN_UNCHANGED, _SETS_STATE, REPORT_UNCHANGED),
    required_after(REPORT_UNCHANGED, KEEP_UNCHANGED, _NOTIFIES_REVIEW),
    Required(DRAFT, _NAMES_EDITION, before=(RECORD_RESOLUTION, SUBMIT)),
    *SUBMISSION_REQUIREMENTS,
)

PROVINCIAL_PLAN: Final = Contract(
    "provincial-plan",
    (REQUEST_DATA, RETURN_DATA, KEEP_RETURN, COLLECT_PROPOSALS, WRITE_INPUT, SUBMIT_INPUT, *_ACTIONS),
    (
        *_REQUIREMENTS,
        required_after(KEEP_RETURN, RETURN_DATA, STORES_ANSWERS),
        Required(WRITE_INPUT, GIVES_ANSWERS, before=(SUBMIT_INPUT,)),
        required_after(SUBMIT_INPUT, WRITE_INPUT, STORES_ANSWERS),
    ),
)
CLUSTER_PLAN: Final = Contract(
    "cluster-plan",
    (AWAIT_ADDENDUM, DECIDE_ADDENDUM, SETTLE_ADDENDUM, *_ACTIONS),
    (
        *_REQUIREMENTS,
        Required(AWAIT_ADDENDUM, _RECEIVES_ADDENDUM, before=(DECIDE_ADDENDUM,)),
        required_after(SETTLE_ADDENDUM, DECIDE_ADDENDUM, STORES_DECISION),
    ),
)
