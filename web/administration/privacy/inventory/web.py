"""The personal data in the tables of the web application (web_*) and of imports."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    DUTY,
    NOBODY,
    NOTHING,
    OFFICE,
    SAFETY,
    table,
)
from web.administration.privacy.table_descriptions import Way

TABLES: Final = (
    table(
        "web_account",
        Way.ERASED,
        "person:person_id contact:login secret:password_hash,address_mark",
        ("signing in", OFFICE, ADMINISTRATORS, "as long as the person"),
    ),
    table(
        "web_session",
        Way.DELETED,
        "secret:token_hash,authority plain:stage,capacity,end_reason trace:address,browser",
        ("who is signed in where", SAFETY, "the person", "SAANPHAEN_KEEP_SESSIONS days after its end"),
    ),
    table("web_subject_key", Way.NONE, "plain:sealed", NOTHING),
    table("web_auth_time_exception", Way.NONE, "plain:issuer,client_id", NOTHING),
    table(
        "web_identity",
        Way.DELETED,
        "plain:issuer contact:subject,shown",
        ("signing in with the account of the office", OFFICE, ADMINISTRATORS, "until taken off"),
    ),
    table(
        "web_second_factor", Way.DELETED, "secret:sealed", ("second step of signing in", SAFETY, NOBODY, "until reset")
    ),
    table(
        "web_recovery_code",
        Way.DELETED,
        "secret:handle,code_hash",
        ("second step of signing in", SAFETY, NOBODY, "until reset"),
    ),
    table(
        "web_one_time_link",
        Way.DELETED,
        "secret:token_hash plain:purpose",
        (
            "invitations, and new passwords for forgotten ones",
            OFFICE,
            ADMINISTRATORS,
            "SAANPHAEN_KEEP_SESSIONS days after its end",
        ),
    ),
    table("web_password_request", Way.NONE, "", NOTHING),
    table(
        "web_throttle",
        Way.DELETED,
        "contact:key trace:address",
        ("slowing down who guesses passwords", SAFETY, NOBODY, "a day after the last attempt"),
    ),
    table(
        "web_privacy_act",
        Way.BY_LAW,
        "plain:kind,counts person:person_id,actor plain:capacity text:reason",
        ("proof of what was done with data of persons (s. 39)", DUTY, ADMINISTRATORS, "for good"),
    ),
    table(
        "web_account_act",
        Way.REPLACED,
        "person:person_id,actor,approved_by plain:kind text:operator,reason",
        ("who did what with the account of another", SAFETY, "auditors", "for good, as proof"),
    ),
    table(
        "web_audit_run",
        Way.BY_LAW,
        "plain:kind,result person:person_id",
        ("who verified or exported the audit trail", DUTY, "auditors", "for good, as proof"),
    ),
    table("job_queue", Way.NONE, "plain:kind,key,payload,error", NOTHING),
    table("web_worker", Way.NONE, "plain:name", NOTHING),
    table("web_anchor_delivery", Way.NONE, "plain:channel", NOTHING),
    table(
        "web_task_draft",
        Way.DELETED,
        "plain:task_id person:person_id data:typed,previous",
        ("what was typed and not sent", OFFICE, "who may do the task", "SAANPHAEN_KEEP_DRAFTS days unchanged"),
    ),
    table(
        "web_kept_page",
        Way.DELETED,
        "plain:token secret:sealed",
        ("showing the answer to a form after Back or Reload", OFFICE, "the same browser session", "one hour"),
    ),
    table(
        "import_file",
        Way.DELETED,
        "person:person_id plain:kind,table_kind,scope,state,sha256 text:name "
        "data:source,choices,recalled,interpretation,content,options,outcome,undo,item_keys",
        ("previewing an uploaded file, and undoing its import", OFFICE, "who may import it", "30 days unchanged"),
    ),
    table(
        "import_remembered_choice",
        Way.NONE,
        "plain:office,kind,layout,aspect,heading,value,former_heading,former_field",
        NOTHING,
    ),
    table(
        "web_draft_comment",
        Way.REPLACED,
        "plain:element_id,step person:asked_by,answered_by text:text,answer",
        ("what was asked and answered about a change", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "web_draft_presence",
        Way.DELETED,
        "person:person_id",
        ("who has a draft of a process open", OFFICE, ADMINISTRATORS, "a day"),
    ),
)
