"""The steps that the diagrams of the national review must keep, so that every plan gets its result.

A contract limits how administrators may edit a diagram. An `Action` pairs a purpose with the ID of the built-in step
that serves it. `required_after(a, b, reason, c)` requires step a after step b and before step c, and a `Reason` is the
explanation that the editor shows in English and Thai.

The intake collects submitted plans into a "bundle" (batch), which goes to the regional subcommittees, the policy
committee and the Cabinet.
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.plans.rules.process_contracts import GIVES_ANSWERS, STORES_DECISION
from saanphaen.workflows.processes.contracts import Action, Contract, Ground, Reason, Required, required_after

OPEN_BUNDLE: Final = Action("review.open_bundle", "open_bundle")
RECEIVE_PLANS: Final = Action("review.receive_plans", "by_plan")
AWAIT_PLAN: Final = Action("review.await_plan", "plan_arrives")
LOG_ARRIVAL: Final = Action("review.log_arrival", "log_arrival")
REVIEW_BY_LETTER: Final = Action("review.by_letter", "review_by_letter")
SCREEN: Final = Action("review.screen", "screen")
RECORD_SCREENING: Final = Action("review.record_screening", "record_screening")
REPORT_SCREENING: Final = Action("review.report_screening", "tell_screening")
PLACE: Final = Action("review.place", "place_plan")
SEND_OWN_BUNDLE: Final = Action("review.send_own_bundle", "own_bundle")
NOTIFY_INTAKE: Final = Action("review.tell_intake", "tell_desk")
FORM_BUNDLE: Final = Action("review.form_bundle", "form_bundle")
SEND_BUNDLE: Final = Action("review.send_bundle", "send_bundle")
AWAIT_NEXT_BUNDLE: Final = Action("review.await_next_bundle", "next_opens")
TAKE_BUNDLE: Final = Action("review.take_bundle", "bundle_formed")
ASK_REGIONS: Final = Action("review.ask_regions", "by_region")
REGION_DECIDES: Final = Action("review.region_decides", "regional_review")
RECORD_REGION: Final = Action("review.record", "record_regional")
REPORT_REGION: Final = Action("review.report_region", "tell_regional")
POSTPONE_REGION: Final = Action("review.postpone_region", "next_regional")
POLICY_AGENDA: Final = Action("review.agenda", "national_item")
POLICY_DECIDES: Final = Action("review.policy_decides", "policy_resolution")
RECORD_POLICY: Final = Action("review.record", "record_policy")
REPORT_POLICY: Final = Action("review.report_policy", "tell_policy")
POSTPONE_POLICY: Final = Action("review.postpone_policy", "next_policy")
CABINET_AGENDA: Final = Action("review.agenda", "cabinet_item")
CABINET_DECIDES: Final = Action("review.cabinet_decides", "cabinet_resolution")
RECORD_CABINET: Final = Action("review.record", "record_cabinet")
REPORT_CABINET: Final = Action("review.report_cabinet", "tell_others")
POSTPONE_CABINET: Final = Action("review.postpone_cabinet", "next_cabinet")
CIRCULATE: Final = Action("review.circulate", "circulate")
REPORT_APPROVAL: Final = Action("review.report_approval", "tell_cabinet")
SETTLE: Final = Action("review.settle", "settle")
ENTER_LETTER: Final = Action("review.enter_letter", "record_letter")
RECORD_LETTER: Final = Action("review.record_letter", "store_decisions")
REPORT_LETTER: Final = Action("review.report_letter", "tell_plan")

_RECEIVES: Final = Reason(
    Ground.RECORD,
    "The review needs this step to receive the submitted plans. Without it, they are never reviewed.",
    "ส่วนกลางรับแผนที่ส่งมาผ่านขั้นตอนนี้ หากไม่มี แผนจะไม่ได้รับการพิจารณา",
)
_BY_LETTER: Final = Reason(
    Ground.RECORD,
    "Where the national bodies do not use this installation, their decisions are recorded from letters in this step.",
    "หากส่วนกลางไม่ได้ใช้ระบบนี้ หน่วยงานจะบันทึกผลการพิจารณาจากหนังสือในขั้นตอนนี้",
)
_NOTIFIES_PLAN: Final = Reason(
    Ground.RECORD,
    "The plan waits for this message with the result. Without it, its unit can neither correct nor announce it.",
    "แผนรอรับแจ้งผลการพิจารณาจากขั้นตอนนี้ หากไม่มี หน่วยงานจะแก้ไขหรือประกาศแผนไม่ได้",
)
_REACHES_AGENDA: Final = Reason(
    Ground.RECORD,
    "Plans reach the agenda of the next meeting through this step. Without it, they wait for ever.",
    "แผนเข้าสู่วาระการประชุมครั้งถัดไปผ่านขั้นตอนนี้ หากไม่มี แผนจะค้างอยู่โดยไม่มีการพิจารณา",
)
_WAITS: Final = Reason(
    Ground.RECORD,
    "The intake waits here for the next plans. Without this step, it opens again although no plan has arrived.",
    "การรับแผนจะรอแผนชุดถัดไปที่ขั้นตอนนี้ หากไม่มี ระบบจะเปิดรับซ้ำทั้งที่ยังไม่มีแผนส่งมา",
)
_SETTLES: Final = Reason(
    Ground.RECORD,
    "This step ends the review of an approved plan. Without it, the cycle never ends.",
    "ขั้นตอนนี้ปิดการพิจารณาแผนที่ได้รับความเห็นชอบแล้ว หากไม่มี รอบการจัดทำแผนจะไม่สิ้นสุด",
)
_BATCH_SUBPROCESS: Final = "bundle"  # the sub-process in which batches go to the bodies in parallel
_BY_LETTER_GATEWAY: Final = "desk_here"  # the gateway that asks whether the review comes by letter
# Sample process variables. A requirement with `when` applies only on the paths that such values select.
_ARRIVED_BY_LETTER: Final = {"arrival.recorders": "the planning office"}
_FOR_REGIONS: Final = {"formed.body": "regional_subcommittee"}
_APPROVED: Final = {"settled": ["a plan"]}

NATIONAL_REVIEW: Final = Contract(
    "national-review",
    (
        OPEN_BUNDLE,
        RECEIVE_PLANS,
        AWAIT_PLAN,
        LOG_ARRIVAL,
        REVIEW_BY_LETTER,
        SCREEN,
        RECORD_SCREENING,
        REPORT_SCREENING,
        PLACE,
        SEND_OWN_BUNDLE,
        NOTIFY_INTAKE,
        FORM_BUNDLE,
        SEND_BUNDLE,
        AWAIT_NEXT_BUNDLE,
        TAKE_BUNDLE,
        ASK_REGIONS,
        REGION_DECIDES,
        RECORD_REGION,
        REPORT_REGION,
        POSTPONE_REGION,
        POLICY_AGENDA,
        POLICY_DECIDES,
        RECORD_POLICY,
        REPORT_POLICY,
        POSTPONE_POLICY,
        CABINET_AGENDA,
        CABINET_DECIDES,
        RECORD_CABINET,
        REPORT_CABINET,
        POSTPONE_CABINET,
        CIRCULATE,
        REPORT_APPROVAL,
        SETTLE,
    ),
    (
        Required(OPEN_BUNDLE, _RECEIVES, before=(RECEIVE_PLANS,)),
        required_after(RECEIVE_PLANS, OPEN_BUNDLE, _RECEIVES),
        Required(LOG_ARRIVAL, _RECEIVES, before=(REVIEW_BY_LETTER, RECORD_SCREENING), after=AWAIT_PLAN),
        required_after(
            REVIEW_BY_LETTER, LOG_ARRIVAL, _BY_LETTER, AWAIT_PLAN, when=_ARRIVED_BY_LETTER, only_with=_BY_LETTER_GATEWAY
        ),
        Required(SCREEN, GIVES_ANSWERS, before=(RECORD_SCREENING,)),
        required_after(RECORD_SCREENING, SCREEN, STORES_DECISION, REPORT_SCREENING),
        required_after(REPORT_SCREENING, RECORD_SCREENING, _NOTIFIES_PLAN),
        Required(PLACE, _REACHES_AGENDA, before=(SEND_OWN_BUNDLE, NOTIFY_INTAKE)),
        required_after(SEND_OWN_BUNDLE, PLACE, _REACHES_AGENDA, when={"place.formed": "a bundle"}),
        required_after(
            NOTIFY_INTAKE, PLACE, _REACHES_AGENDA, when={"place.formed": None, "place.turn": "the next bundle"}
        ),
        Required(FORM_BUNDLE, _REACHES_AGENDA, before=(SEND_BUNDLE,)),
        required_after(SEND_BUNDLE, FORM_BUNDLE, _REACHES_AGENDA, when={"formed": "a bundle"}),
        Required(AWAIT_NEXT_BUNDLE, _WAITS, before=(FORM_BUNDLE,), after=FORM_BUNDLE),
        required_after(ASK_REGIONS, TAKE_BUNDLE, _REACHES_AGENDA, POLICY_AGENDA, when=_FOR_REGIONS),
        required_after(RECORD_REGION, REGION_DECIDES, STORES_DECISION, REPORT_REGION),
        required_after(REPORT_REGION, RECORD_REGION, _NOTIFIES_PLAN),
        required_after(POSTPONE_REGION, RECORD_REGION, _REACHES_AGENDA, only_with=_BATCH_SUBPROCESS),
        Required(POLICY_AGENDA, _REACHES_AGENDA, before=(POLICY_DECIDES,), only_with=_BATCH_SUBPROCESS),
        required_after(RECORD_POLICY, POLICY_DECIDES, STORES_DECISION, REPORT_POLICY),
        required_after(REPORT_POLICY, RECORD_POLICY, _NOTIFIES_PLAN),
        Required(RECORD_POLICY, STORES_DECISION, before=(POSTPONE_POLICY,)),
        required_after(POSTPONE_POLICY, RECORD_POLICY, _REACHES_AGENDA, only_with=_BATCH_SUBPROCESS),
        Required(CABINET_AGENDA, _REACHES_AGENDA, before=(CABINET_DECIDES,), only_with=_BATCH_SUBPROCESS),
        required_after(RECORD_CABINET, CABINET_DECIDES, STORES_DECISION, REPORT_CABINET),
        required_after(REPORT_CABINET, RECORD_CABINET, _NOTIFIES_PLAN, only_with=_BATCH_SUBPROCESS),
        required_after(POSTPONE_CABINET, RECORD_CABINET, _REACHES_AGENDA, only_with=_BATCH_SUBPROCESS),
        required_after(REPORT_APPROVAL, RECORD_CABINET, _NOTIFIES_PLAN, when=_APPROVED, only_with=_BATCH_SUBPROCESS),
        required_after(SETTLE, RECORD_CABINET, _SETTLES, when=_APPROVED, only_with=_BATCH_SUBPROCESS),
    ),
)
EXTERNAL_REVIEW: Final = Contract(
    "external-review",
    (ENTER_LETTER, RECORD_LETTER, REPORT_LETTER),
    (
        required_after(RECORD_LETTER, ENTER_LETTER, STORES_DECISION, REPORT_LETTER),
        required_after(REPORT_LETTER, RECORD_LETTER, _NOTIFIES_PLAN),
    ),
)
