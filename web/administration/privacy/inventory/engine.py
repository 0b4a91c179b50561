"""The personal data in the engine's tables (bpm_*).

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `ATTESTED` means that a later audit entry records the
replacement of a name.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    ARCHIVED,
    ENGINE_STATE,
    LEGAL_DUTY,
    NO_PERSONAL_DATA,
    NOBODY,
    PLAN_READERS,
    PUBLIC_TASK,
    table,
)
from saanphaen.web.administration.privacy.table_descriptions import Treatment

TABLES: Final = (
    table(
        "bpm_history",
        Treatment.ATTESTED,
        "person:actor plain:capacity,kind,element_id,hash data:details",
        ("audit trail of every process", LEGAL_DUTY, PLAN_READERS, ARCHIVED),
    ),
    table(
        "bpm_removal",
        Treatment.NONE,
        "plain:actor,capacity,head,fingerprints,hash",  # The database refuses new rows.
        NO_PERSONAL_DATA,
    ),
    table("bpm_last_id", Treatment.NONE, "plain:table_name", NO_PERSONAL_DATA),
    table("bpm_anchor", Treatment.NONE, "plain:content,signature", NO_PERSONAL_DATA),
    table(
        "bpm_process_instance",
        Treatment.REPLACED,
        "plain:business_key,state,parent_wait_id,parent_part,parent_element_id,message_name,message_key,history_head "
        "plain:tenant person:started_by text:end_reason data:variables",
        ENGINE_STATE,
    ),
    table("bpm_state_part", Treatment.REPLACED, "plain:part data:data", ENGINE_STATE),
    table(
        "bpm_task",
        Treatment.REPLACED,
        "plain:business_key,wait_id,part,element_id,name,words,state,candidate_groups,form_id "
        "person:assignee,candidate_users,handed_by,completed_by",
        ("who has which task", PUBLIC_TASK, PLAN_READERS, ARCHIVED),
    ),
    table(
        "bpm_task_candidate",
        Treatment.REPLACED,
        "plain:element_id,business_key person:candidate,assignee",
        ("who may take a task", PUBLIC_TASK, PLAN_READERS, "until it is done"),
    ),
    table("bpm_element_instance", Treatment.NONE, "plain:token,element_id,name,kind,state", NO_PERSONAL_DATA),
    table("bpm_task_name", Treatment.NONE, "plain:element_id,words", NO_PERSONAL_DATA),
    table("bpm_subject", Treatment.NONE, "plain:key,words", NO_PERSONAL_DATA),
    table(
        "bpm_job",
        Treatment.REPLACED,
        "plain:kind,type,element_id,wait_id,part,state,lock_owner text:error data:payload",
        ENGINE_STATE,
    ),
    table(
        "bpm_incident", Treatment.REPLACED, "plain:element_id,code,state text:message person:resolved_by", ENGINE_STATE
    ),
    table(
        "bpm_message",
        Treatment.REPLACED,
        "plain:name,correlation_key,message_id,state,tenant data:variables",
        ENGINE_STATE,
    ),
    table(
        "bpm_subscription", Treatment.NONE, "plain:kind,name,correlation_key,element_id,wait_id,part", NO_PERSONAL_DATA
    ),
    table(
        "bpm_outbox",
        Treatment.REPLACED,
        "plain:topic data:payload",
        ("facts to be sent on", PUBLIC_TASK, NOBODY, "until sent"),
    ),
    table(
        "bpm_command",
        Treatment.REPLACED,
        "plain:key,digest data:answer",
        ("doing nothing twice", PUBLIC_TASK, NOBODY, "30 days"),
    ),
    table(
        "bpm_deployment",
        Treatment.REPLACED,
        "person:author plain:capacity,warnings text:note",
        ("who changed a process", LEGAL_DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "bpm_process_definition",
        Treatment.REPLACED,
        "plain:key,version_tag,name,bundle_hash,file person:author text:note",
        ("who changed a process", LEGAL_DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "bpm_draft",
        Treatment.REPLACED,
        "plain:process_id,state,version_tag person:created_by,changed_by,proposed_by text:title,note",
        ("who changes a process", LEGAL_DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "bpm_draft_event",
        Treatment.REPLACED,
        "plain:kind,capacity person:actor text:note",
        ("who proposed and who approved a change", LEGAL_DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "bpm_migration_batch",
        Treatment.REPLACED,
        "plain:plan,capacity person:asked_by text:reason",
        ("who moved running processes to another version", LEGAL_DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table("bpm_migration_item", Treatment.NONE, "plain:state,obstacles,promise", NO_PERSONAL_DATA),
    table("bpm_draft_file", Treatment.NONE, "plain:name,content", NO_PERSONAL_DATA),
    table("bpm_draft_past", Treatment.NONE, "plain:name,content,digest", NO_PERSONAL_DATA),
    table("bpm_bundle_file", Treatment.NONE, "plain:name,kind,form_id,sha256", NO_PERSONAL_DATA),
    table("bpm_decision", Treatment.NONE, "plain:key,version_tag,name,file,files", NO_PERSONAL_DATA),
    table("bpm_resource", Treatment.NONE, "plain:sha256,content", NO_PERSONAL_DATA),
)
