"""The personal data in the tables of the web application (web_*) and of imports.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged. A column named
`sealed` is encrypted.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    LEGAL_DUTY,
    NO_PERSONAL_DATA,
    NOBODY,
    PUBLIC_TASK,
    SAFETY,
    table,
)
from saanphaen.web.administration.privacy.table_descriptions import Treatment
from saanphaen.workflows.processes.tasks.draft_sharing import is_left_to_others

TABLES: Final = (
    table(
        "web_account",
        Treatment.ERASED,
        "person:person_id contact:login secret:password_hash,address_mark",
        ("signing in", PUBLIC_TASK, ADMINISTRATORS, "as long as the person"),
    ),
    table(
        "web_session",
        Treatment.DELETED,
        "secret:token_hash,authority plain:stage,capacity,end_reason trace:address,browser",
        ("who is signed in where", SAFETY, "the person", "SAANPHAEN_KEEP_SESSIONS days after its end"),
    ),
    table("web_subject_key", Treatment.NONE, "plain:sealed", NO_PERSONAL_DATA),
    table("web_auth_time_exception", Treatment.NONE, "plain:issuer,client_id", NO_PERSONAL_DATA),
    table(
        "web_identity",
        Treatment.DELETED,
        "plain:issuer contact:subject,shown",
        ("signing in with the account of the office", PUBLIC_TASK, ADMINISTRATORS, "until taken off"),
    ),
    table(
        "web_second_factor",
        Treatment.DELETED,
        "secret:sealed",
        ("second step of signing in", SAFETY, NOBODY, "until reset"),
    ),
    table(
        "web_recovery_code",
        Treatment.DELETED,
        "secret:handle,code_hash",
        ("second step of signing in", SAFETY, NOBODY, "until reset"),
    ),
    table(
        "web_one_time_link",
        Treatment.DELETED,
        "secret:token_hash plain:purpose",
        (
            "invitations, and new passwords for forgotten ones",
            PUBLIC_TASK,
            ADMINISTRATORS,
            "SAANPHAEN_KEEP_SESSIONS days after its end",
        ),
    ),
    table("web_password_request", Treatment.NONE, "", NO_PERSONAL_DATA),
    table(
        "web_throttle",
        Treatment.DELETED,
        "contact:key trace:address",
        ("slowing down who guesses passwords", SAFETY, NOBODY, "a day after the last attempt"),
    ),
    table(
        "web_privacy_act",
        Treatment.BY_LAW,
        "plain:kind,counts,passages person:person_id,actor plain:capacity text:reason",
        ("proof of what was done with data of persons (s. 39)", LEGAL_DUTY, ADMINISTRATORS, "for good"),
    ),
    table(
        "web_account_act",
        Treatment.REPLACED,
        "person:person_id,actor,approved_by plain:kind text:operator,reason",
        ("who did what with the account of another", SAFETY, "auditors", "for good, as proof"),
    ),
    table(
        "web_audit_run",
        Treatment.BY_LAW,
        "plain:kind,result person:person_id",
        ("who verified or exported the audit trail", LEGAL_DUTY, "auditors", "for good, as proof"),
    ),
    table(
        "web_operator_action",
        Treatment.BY_LAW,
        "plain:kind,subject text:operator,reason",
        (
            "who confirmed the server's time or accepted the loss of a file",
            LEGAL_DUTY,
            "auditors",
            "for good, as proof",
        ),
    ),
    table("web_clock", Treatment.NONE, "", NO_PERSONAL_DATA),
    table("job_queue", Treatment.NONE, "plain:kind,key,payload,error", NO_PERSONAL_DATA),
    table("web_installation", Treatment.NONE, "plain:id,earlier_uploads,restores", NO_PERSONAL_DATA),
    table("unused_file", Treatment.NONE, "plain:sha256", NO_PERSONAL_DATA),
    table("web_worker", Treatment.NONE, "plain:name", NO_PERSONAL_DATA),
    table("web_anchor_delivery", Treatment.NONE, "plain:channel", NO_PERSONAL_DATA),
    table(
        "web_task_draft",
        Treatment.DELETED,
        "plain:task_id,aside,inherited person:person_id data:typed,previous",
        ("what was typed and not sent", PUBLIC_TASK, "who may do the task", "SAANPHAEN_KEEP_DRAFTS days unchanged"),
        kept_rows=is_left_to_others,
    ),
    table(
        "web_kept_page",
        Treatment.DELETED,
        "plain:token secret:sealed",
        ("showing the answer to a form after Back or Reload", PUBLIC_TASK, "the same browser session", "one hour"),
    ),
    table(
        "web_received_form",
        Treatment.DELETED,
        "secret:sender,form,content,answer,place",
        ("counting a form that arrives twice once", PUBLIC_TASK, NOBODY, "7 days"),
    ),
    table(
        "import_file",
        Treatment.DELETED,
        "person:person_id plain:kind,table_kind,scope,state,sha256 text:name "
        "data:source,choices,recalled,interpretation,content,options,outcome,undo,item_keys",
        ("previewing an uploaded file, and undoing its import", PUBLIC_TASK, "who may import it", "30 days unchanged"),
    ),
    table(
        "import_remembered_choice",
        Treatment.NONE,
        "plain:office,kind,layout,aspect,heading,value",
        NO_PERSONAL_DATA,
    ),
    table(
        "web_draft_comment",
        Treatment.REPLACED,
        "plain:element_id,step person:asked_by,answered_by text:text,answer",
        ("what was asked and answered about a change", LEGAL_DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "web_draft_presence",
        Treatment.DELETED,
        "person:person_id",
        ("who has a draft of a process open", PUBLIC_TASK, ADMINISTRATORS, "a day"),
    ),
)
