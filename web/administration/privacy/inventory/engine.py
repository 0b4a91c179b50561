"""The personal data in the engine's tables (bpm_*)."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    ARCHIVED,
    DUTY,
    ENGINE_STATE,
    NOBODY,
    NOTHING,
    OFFICE,
    PLAN,
    table,
)
from web.administration.privacy.table_descriptions import Way

TABLES: Final = (
    table(
        "bpm_history",
        Way.ATTESTED,
        "person:actor plain:capacity,kind,element_id,hash data:details",
        ("audit trail of every process", DUTY, PLAN, ARCHIVED),
    ),
    table("bpm_anchor", Way.NONE, "plain:content,signature", NOTHING),
    table(
        "bpm_process_instance",
        Way.REPLACED,
        "plain:business_key,state,parent_wait_id,parent_part,parent_element_id,message_name,message_key,history_head "
        "plain:tenant person:started_by text:end_reason data:variables",
        ENGINE_STATE,
    ),
    table("bpm_state_part", Way.REPLACED, "plain:part data:data", ENGINE_STATE),
    table(
        "bpm_task",
        Way.REPLACED,
        "plain:business_key,wait_id,part,element_id,name,words,state,candidate_groups,form_id "
        "person:assignee,candidate_users,handed_by,completed_by",
        ("who has which task", OFFICE, PLAN, ARCHIVED),
    ),
    table(
        "bpm_task_candidate",
        Way.REPLACED,
        "plain:element_id,business_key person:candidate,assignee",
        ("who may take a task", OFFICE, PLAN, "until it is done"),
    ),
    table("bpm_element_instance", Way.NONE, "plain:token,element_id,name,kind,state", NOTHING),
    table("bpm_task_name", Way.NONE, "plain:element_id,words", NOTHING),
    table("bpm_subject", Way.NONE, "plain:key,words", NOTHING),
    table(
        "bpm_job",
        Way.REPLACED,
        "plain:kind,type,element_id,wait_id,part,state,lock_owner text:error data:payload",
        ENGINE_STATE,
    ),
    table("bpm_incident", Way.REPLACED, "plain:element_id,code,state text:message person:resolved_by", ENGINE_STATE),
    table(
        "bpm_message", Way.REPLACED, "plain:name,correlation_key,message_id,state,tenant data:variables", ENGINE_STATE
    ),
    table("bpm_subscription", Way.NONE, "plain:kind,name,correlation_key,element_id,wait_id,part", NOTHING),
    table(
        "bpm_outbox", Way.REPLACED, "plain:topic data:payload", ("facts to be sent on", OFFICE, NOBODY, "until sent")
    ),
    table(
        "bpm_command",
        Way.REPLACED,
        "plain:key,digest data:answer",
        ("doing nothing twice", OFFICE, NOBODY, "30 days"),
    ),
    table(
        "bpm_deployment",
        Way.REPLACED,
        "person:author plain:capacity,warnings text:note",
        ("who changed a process", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "bpm_process_definition",
        Way.REPLACED,
        "plain:key,version_tag,name,bundle_hash,file person:author text:note",
        ("who changed a process", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "bpm_draft",
        Way.REPLACED,
        "plain:process_id,state,version_tag person:created_by,changed_by,proposed_by text:title,note",
        ("who changes a process", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "bpm_draft_event",
        Way.REPLACED,
        "plain:kind,capacity person:actor text:note",
        ("who proposed and who approved a change", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table(
        "bpm_migration_batch",
        Way.REPLACED,
        "plain:plan,capacity person:asked_by text:reason",
        ("who moved running processes to another version", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    table("bpm_migration_item", Way.NONE, "plain:state,obstacles,promise", NOTHING),
    table("bpm_draft_file", Way.NONE, "plain:name,content", NOTHING),
    table("bpm_draft_past", Way.NONE, "plain:name,content,digest", NOTHING),
    table("bpm_bundle_file", Way.NONE, "plain:name,kind,form_id,sha256", NOTHING),
    table("bpm_decision", Way.NONE, "plain:key,version_tag,name,file,files", NOTHING),
    table("bpm_resource", Way.NONE, "plain:sha256,content", NOTHING),
)
