"""The personal data in the tables of approval requests, paper records, digital seals and test runs.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    ARCHIVED,
    LEGAL_DUTY,
    NO_PERSONAL_DATA,
    OFFICIAL_RECORD_TERMS,
    PUBLIC_TASK,
    table,
)
from saanphaen.web.administration.privacy.table_descriptions import Treatment

_PAPER_RECORD_TERMS: Final = (
    "evidence of work done on paper",
    LEGAL_DUTY,
    "the staff of the unit; administrators; auditors",
    ARCHIVED,
)
TABLES: Final = (
    table(
        "repair_request",
        Treatment.REPLACED,
        "plain:state,capacity,answered_capacity person:asked_by,answered_by text:reason,note data:plan,places",
        ("who asked for and who approved a repair of a running plan", LEGAL_DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "second_person_request",
        Treatment.REPLACED,
        "plain:act,kind,state,capacity,answered_capacity person:asked_by,answered_by text:says,note "
        "data:sent,differences",
        ("who asked for and who approved a change of rules or rights", LEGAL_DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "approval_request",
        Treatment.BY_LAW,
        "plain:kind,unit,subject,title,state,capacity,answered_capacity person:asked_by,answered_by "
        "text:note,operator data:payload",
        _PAPER_RECORD_TERMS,
    ),
    table("approval_file", Treatment.BY_LAW, "plain:media_type,sha256 text:name", _PAPER_RECORD_TERMS),
    table(
        "plan_paper_record",
        Treatment.BY_LAW,
        "plain:kind,stage,sender,capacity text:reference person:recorded_by,confirmed_by",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_issued_file",
        Treatment.BY_LAW,
        "plain:kind,recipient,pdf text:letter_number data:data person:issued_by",
        (
            "what was sent to another office under seal, and by whom",
            LEGAL_DUTY,
            "the planners; the recipient",
            ARCHIVED,
        ),
    ),
    table("plan_received_file", Treatment.NONE, "plain:kind,sender,sha256,content_sha256", NO_PERSONAL_DATA),
    table("plan_exchange_repair", Treatment.NONE, "plain:partner,resend_reason", NO_PERSONAL_DATA),
    table("plan_wet_signature_consent", Treatment.BY_LAW, "plain:position person:person_id", _PAPER_RECORD_TERMS),
    table(
        "seal_key_change",
        Treatment.BY_LAW,
        "plain:state,fingerprint text:capacity person:actor",
        ("who installed or withdrew a seal's key", LEGAL_DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "org_scope",
        Treatment.BY_LAW,
        "plain:serves text:capacity person:actor",
        ("who set whom the installation serves", LEGAL_DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table("org_adoption", Treatment.NONE, "plain:unit", NO_PERSONAL_DATA),
    table(
        "trial_run",
        Treatment.DELETED,
        "person:person_id data:script",
        ("what a person tried out in a draft", PUBLIC_TASK, "the person", "SAANPHAEN_KEEP_DRAFTS days unchanged"),
    ),
    table(
        "trial_scenario",
        Treatment.REPLACED,
        "plain:played_with person:saved_by text:name data:script,expected,found",
        ("what a change of a process must come through", LEGAL_DUTY, ADMINISTRATORS, "as long as the process"),
    ),
)
