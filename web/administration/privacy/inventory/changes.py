"""The personal data in the tables of approval requests, paper records, seals and test runs."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    ARCHIVED,
    DUTY,
    NOTHING,
    OFFICE,
    RECORD,
    table,
)
from web.administration.privacy.table_descriptions import Way

_FROM_PAPER: Final = (
    "evidence of work done on paper",
    DUTY,
    "the staff of the unit; administrators; auditors",
    ARCHIVED,
)
TABLES: Final = (
    table(
        "repair_request",
        Way.REPLACED,
        "plain:state,capacity,answered_capacity person:asked_by,answered_by text:reason,note data:plan,places",
        ("who asked for and who approved a repair of a running plan", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "second_person_request",
        Way.REPLACED,
        "plain:act,kind,state,capacity,answered_capacity person:asked_by,answered_by text:says,note "
        "data:sent,differences",
        ("who asked for and who approved a change of rules or rights", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "approval_request",
        Way.BY_LAW,
        "plain:kind,unit,subject,title,state,capacity,answered_capacity person:asked_by,answered_by "
        "text:note,operator data:payload",
        _FROM_PAPER,
    ),
    table("approval_file", Way.BY_LAW, "plain:media_type,sha256 text:name", _FROM_PAPER),
    table(
        "plan_paper_record",
        Way.BY_LAW,
        "plain:kind,stage,sender,capacity text:reference person:recorded_by,confirmed_by",
        RECORD,
    ),
    table(
        "plan_issued_file",
        Way.BY_LAW,
        "plain:kind,recipient,pdf text:letter_number data:data person:issued_by",
        ("what was sent to another office under seal, and by whom", DUTY, "the planners; the recipient", ARCHIVED),
    ),
    table("plan_received_file", Way.NONE, "plain:kind,sender,sha256,content_sha256", NOTHING),
    table("plan_wet_signature_consent", Way.BY_LAW, "plain:position person:person_id", _FROM_PAPER),
    table(
        "seal_key_change",
        Way.BY_LAW,
        "plain:state,fingerprint text:capacity person:actor",
        ("who installed or withdrew a seal's key", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "org_scope",
        Way.BY_LAW,
        "plain:serves text:capacity person:actor",
        ("who set whom the installation serves", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table("org_adoption", Way.NONE, "plain:unit", NOTHING),
    table(
        "trial_run",
        Way.DELETED,
        "person:person_id data:script",
        ("what a person tried out in a draft", OFFICE, "the person", "SAANPHAEN_KEEP_DRAFTS days unchanged"),
    ),
    table(
        "trial_scenario",
        Way.REPLACED,
        "plain:played_with person:saved_by text:name data:script,expected,found",
        ("what a change of a process must come through", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
)
