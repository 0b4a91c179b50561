"""What is kept of persons: every table, every column of text, why, on which basis, who sees it, how long, how it goes.

A column of text that stands in no entry fails a test, so that nothing personal is kept without somebody having said
why. `saanphaen privacy inventory` prints it as a table.
"""

from __future__ import annotations

from typing import Final

from web.privacy.kept import Kept, Sort, Way

OFFICE: Final = "public task, s. 24 (4)"
DUTY: Final = "legal duty, s. 24 (6)"
SAFETY: Final = "legitimate interest, s. 24 (5): safety of the system"
PLAN: Final = "who sees the plan"
ADMINISTRATORS: Final = "administrators"
NOBODY: Final = "nobody"
ARCHIVED: Final = "as long as the plan, an official record"


def _table(table: str, way: Way, columns: str, facts: tuple[str, str, str, str]) -> Kept:
    sorts = {}
    for part in columns.split():
        sort, _sign, names = part.partition(":")
        sorts.update(dict.fromkeys(names.split(","), Sort(sort)))
    return Kept(table, *facts, way, sorts)


_ENGINE_STATE: Final = ("running the process", OFFICE, ADMINISTRATORS, ARCHIVED)
_NOTHING: Final = ("no data of persons", "–", "–", "–")
_RECORD: Final = ("official record of what was decided", DUTY, PLAN, ARCHIVED)

INVENTORY: Final = (
    # the organisation
    _table(
        "org_person",
        Way.ERASED,
        "person:id name:name contact:email secret:name_order",
        (
            "who may act",
            OFFICE,
            "colleagues; the name wherever the person acted",
            "until anonymised, on request or in the yearly review",
        ),
    ),
    _table(
        "org_holding",
        Way.REPLACED,
        "person:person_id,recorded_by,ended_by plain:position,title text:end_reason",
        ("who held which position when", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    _table(
        "org_acting_order",
        Way.REPLACED,
        "person:person_id,recorded_by,ended_by plain:position,kind,number text:end_reason",
        ("who acted for whom by which order", DUTY, PLAN, ARCHIVED),
    ),
    _table(
        "org_absence",
        Way.REPLACED,
        "person:person_id,substitute_id,recorded_by,ended_by text:reason,end_reason",
        ("who was away, and who did the work", OFFICE, "the office", ARCHIVED),
    ),
    _table(
        "org_second_person_rule",
        Way.REPLACED,
        "plain:acts,known,capacity person:saved_by text:reason",
        ("who said for which acts a second person is asked", DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    _table(
        "org_role_name",
        Way.REPLACED,
        "plain:role,name_th,name_en,title_th,title_en,capacity person:saved_by text:reason",
        ("who renamed a role", DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    _table(
        "org_substitute_rule",
        Way.REPLACED,
        "plain:role,office,above,capacity person:saved_by text:reason",
        ("who said who may act for whom", DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    _table(
        "org_correction",
        Way.REPLACED,
        "plain:unit,what person:person_id,recorded_by name:before,after text:reason",
        ("what was corrected of persons and offices", DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    _table("org_unit", Way.NONE, "plain:code,kind,name_th,name_order,name_en,parent,sector", _NOTHING),
    _table(
        "org_words",
        Way.DELETED,
        "person:person_id plain:unit contact:words",
        ("finding people and offices by name, position and address", OFFICE, NOBODY, "as long as the person"),
    ),
    _table("org_position", Way.NONE, "plain:code,role,unit", _NOTHING),
    _table("org_cluster_membership", Way.NONE, "plain:province,cluster,source", _NOTHING),
    # accounts
    _table(
        "web_account",
        Way.ERASED,
        "person:person_id contact:login secret:password_hash,address_mark",
        ("signing in", OFFICE, ADMINISTRATORS, "as long as the person"),
    ),
    _table(
        "web_session",
        Way.DELETED,
        "secret:token_hash,authority plain:stage,capacity,end_reason trace:address,browser",
        ("who is signed in where", SAFETY, "the person", "SAANPHAEN_KEEP_SESSIONS days after its end"),
    ),
    _table(
        "web_identity",
        Way.DELETED,
        "plain:issuer contact:subject,shown",
        ("signing in with the account of the office", OFFICE, ADMINISTRATORS, "until taken off"),
    ),
    _table(
        "web_second_factor", Way.DELETED, "secret:sealed", ("second step of signing in", SAFETY, NOBODY, "until reset")
    ),
    _table(
        "web_recovery_code",
        Way.DELETED,
        "secret:handle,code_hash",
        ("second step of signing in", SAFETY, NOBODY, "until reset"),
    ),
    _table(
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
    _table("web_password_request", Way.NONE, "", _NOTHING),  # numbers only, for some seconds
    _table(
        "web_throttle",
        Way.DELETED,
        "contact:key trace:address",
        ("slowing down who guesses passwords", SAFETY, NOBODY, "a day after the last attempt"),
    ),
    _table(
        "web_privacy_act",
        Way.BY_LAW,
        "plain:kind,counts person:person_id,actor plain:capacity text:reason",
        ("proof of what was done with data of persons (s. 39)", DUTY, ADMINISTRATORS, "for good"),
    ),
    _table(
        "web_account_act",
        Way.REPLACED,
        "person:person_id,actor,approved_by plain:kind text:operator,reason",
        ("who did what with the account of another", SAFETY, "auditors", "for good, as proof"),
    ),
    _table(
        "web_audit_run",
        Way.BY_LAW,
        "plain:kind,result person:person_id",
        ("who verified or exported the audit trail", DUTY, "auditors", "for good, as proof"),
    ),
    _table("web_worker", Way.NONE, "plain:name", _NOTHING),
    _table("web_anchor_delivery", Way.NONE, "plain:channel", _NOTHING),
    # work
    _table(
        "web_task_draft",
        Way.DELETED,
        "plain:task_id person:person_id data:typed,previous",
        ("what was typed and not sent", OFFICE, "who may do the task", "SAANPHAEN_KEEP_DRAFTS days unchanged"),
    ),
    _table(
        "web_staff_list",
        Way.DELETED,
        "person:person_id plain:province text:name data:content,choice,outcome",
        ("a list of staff before it is in the register", OFFICE, "who staffs the province", "30 days unchanged"),
    ),
    _table(
        "note_notification",
        Way.DELETED,
        "person:person_id plain:kind,key data:facts",
        ("what a person was told", OFFICE, "the person", "SAANPHAEN_KEEP_NOTIFICATIONS days"),
    ),
    _table(
        "note_delivery",
        Way.DELETED,
        "plain:channel,kind,state,trouble,texts,taken_by person:person_id,asked_by secret:enclosed",
        ("what became of messages that left", OFFICE, ADMINISTRATORS, "SAANPHAEN_KEEP_NOTIFICATIONS days"),
    ),
    _table(
        "note_preference",
        Way.DELETED,
        "person:person_id plain:choices,new_tasks,quiet_from,quiet_to,language",
        ("how a person wants to be told", OFFICE, "the person", "as long as the person"),
    ),
    _table(
        "note_mute",
        Way.DELETED,
        "person:person_id plain:business_key text:reason",
        ("what a person wants to hear nothing about", OFFICE, "the person", "until the person ends it"),
    ),
    _table(
        "note_address",
        Way.DELETED,
        "person:person_id plain:channel secret:lookup,secret contact:address text:name",
        ("where a person is told", OFFICE, "the person", "until the person takes it out"),
    ),
    _table(
        "note_wording",
        Way.REPLACED,
        "plain:name,language,subject,body,capacity person:saved_by text:reason",
        ("who changed the texts of messages", OFFICE, ADMINISTRATORS, "for good: it shows what was sent"),
    ),
    _table(
        "clock_clock",
        Way.REPLACED,
        "plain:business_key,process_id,element_id,name,unit,groups,started_by,rule,basis,period,state,role,ladder "
        "person:users,assignee",
        ("until when a task is due", OFFICE, PLAN, ARCHIVED),
    ),
    _table(
        "clock_event",
        Way.BY_LAW,
        "plain:kind,capacity,order_ref,ladder person:actor text:reason data:told",
        ("what happened to a due date, and who was reminded", DUTY, PLAN, ARCHIVED),
    ),
    _table(
        "deadline_cause",
        Way.BY_LAW,
        "plain:cause,capacity person:actor text:note",
        ("why a step is late", OFFICE, PLAN, ARCHIVED),
    ),
    _table(
        "clock_ladder_revision",
        Way.REPLACED,
        "plain:stamp,capacity person:actor text:reason",
        ("who changed the ladders of reminders", OFFICE, ADMINISTRATORS, "for good: it shows why people were reminded"),
    ),
    _table("clock_ladder", Way.NONE, "plain:name,title,rungs", _NOTHING),
    _table("clock_ladder_use", Way.NONE, "plain:process_id,element_id,role,ladder", _NOTHING),
    _table(
        "clock_order",
        Way.BY_LAW,
        "plain:kind,number,authority,capacity person:recorded_by text:reason",
        ("by which order a due date was moved", DUTY, PLAN, ARCHIVED),
    ),
    _table(
        "arrival_event",
        Way.REPLACED,
        "plain:kind person:actor text:detail",
        ("telling of new tasks", OFFICE, "nobody", "until told, some minutes"),
    ),
    _table("clock_deed", Way.NONE, "plain:deed,value,outcome", _NOTHING),
    # plans
    _table(
        "plan_file_read",
        Way.BY_LAW,
        "plain:name,sha256,capacity,way person:person_id",
        (
            "who read which file (s. 37)",
            SAFETY,
            "who writes or heads the plan; administrators; the person",
            "SAANPHAEN_KEEP_READS days",
        ),
    ),
    _table("plan_file", Way.BY_LAW, "plain:role,media_type,sha256,capacity text:name person:uploaded_by", _RECORD),
    _table(
        "plan_return_file",
        Way.BY_LAW,
        "plain:unit,media_type,sha256,capacity text:name person:uploaded_by",
        ("the files that an agency sent with its data", OFFICE, "the agency; the unit that makes the plan", ARCHIVED),
    ),
    _table("plan_edition", Way.BY_LAW, "plain:state,hash,capacity text:note person:created_by", _RECORD),
    _table(
        "plan_enclosure_rule",
        Way.BY_LAW,
        "plain:process_id,element_id,role,demand,capacity person:actor",
        _RECORD,
    ),
    _table(
        "plan_sending",
        Way.BY_LAW,
        "plain:edition_hash,process_id,element_id,missing,capacity text:reason person:actor",
        _RECORD,
    ),
    _table(
        "plan_decision",
        Way.BY_LAW,
        "plain:body,subject,outcome,word,edition_hash,meeting_no,capacity,task_id text:comment,remarks,correction "
        "person:actor",
        _RECORD,
    ),
    _table(
        "plan_left_out",
        Way.BY_LAW,
        "plain:business_key,task_id,element_id,name,body,legal_basis,capacity text:reason person:asked_by,approved_by",
        _RECORD,
    ),
    _table("plan_cycle_reissue", Way.BY_LAW, "text:reason plain:order_ref,capacity person:actor", _RECORD),
    _table(
        "plan_observation",
        Way.REPLACED,
        "plain:unit,body,owner,state,closed_capacity text:text,proof person:closed_by",
        _RECORD,
    ),
    _table("plan_carrying", Way.REPLACED, "plain:why,capacity text:reason person:actor", _RECORD),
    _table(
        "plan_attendance",
        Way.REPLACED,
        "plain:sector,presence name:name",
        ("who came to a consultation", DUTY, PLAN, ARCHIVED),
    ),
    _table(
        "plan_invitation",
        Way.REPLACED,
        "plain:sector,unit,role name:name",
        ("who was invited to a consultation", DUTY, PLAN, ARCHIVED),
    ),
    _table(
        "plan_opinion",
        Way.REPLACED,
        "plain:sector,channel,disposition name:speaker text:on_what,text,reason person:answered_by",
        ("what was said in a consultation and what became of it", DUTY, PLAN, ARCHIVED),
    ),
    _table("plan_consultation", Way.REPLACED, "text:place,summary plain:channel,letter_number", _RECORD),
    _table(
        "plan_data_return",
        Way.REPLACED,
        "plain:unit,role text:name,summary,needs,source person:returned_by",
        ("what an agency sent to a plan", OFFICE, PLAN, ARCHIVED),
    ),
    _table(
        "plan_cluster_input",
        Way.REPLACED,
        "plain:province,state text:projects,summary,comment person:sent_by",
        ("what a province sent to its cluster", OFFICE, PLAN, ARCHIVED),
    ),
    _table(
        "plan_step",
        Way.REPLACED,
        "plain:process_id,element_id,stage,task_id,name,groups,due_step,state,capacity,outcome person:actor",
        _RECORD,
    ),
    _table(
        "plan_document",
        Way.NONE,
        "plain:unit,level,plan_key,title,state,review_stage,submission_number,url,emenscr_code",
        _NOTHING,
    ),
    _table(
        "plan_cycle",
        Way.REPLACED,
        "plain:code,name,kind,state,cabinet_verb,ending_body,circular_number person:opened_by",
        _RECORD,
    ),
    _table("plan_cycle_due", Way.NONE, "plain:step,unit", _NOTHING),
    _table("plan_cycle_unit", Way.NONE, "plain:unit,level,name,region,cluster", _NOTHING),
    _table("plan_setting", Way.NONE, "plain:name,value", _NOTHING),
    _table("cal_holiday", Way.NONE, "plain:area,name,kind,source", _NOTHING),
    _table("cal_hours", Way.NONE, "plain:area", _NOTHING),
    _table(
        "cal_revision",
        Way.REPLACED,
        "plain:stamp person:by text:note",
        ("who changed the calendar", OFFICE, ADMINISTRATORS, "for good: dates were counted by it"),
    ),
    _table(
        "repair_request",
        Way.REPLACED,
        "plain:state,capacity,answered_capacity person:asked_by,answered_by text:reason,note data:plan,places",
        ("who asked for and who approved a repair of a running plan", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    _table(
        "second_person_request",
        Way.REPLACED,
        "plain:act,state,capacity person:asked_by,answered_by text:says,note data:sent",
        ("who asked for and who approved a change of rules or rights", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    # the engine
    _table(
        "bpm_history",
        Way.ATTESTED,
        "person:actor plain:capacity,kind,element_id,hash data:details",
        ("audit trail of every process", DUTY, PLAN, ARCHIVED),
    ),
    _table("bpm_anchor", Way.NONE, "plain:content,signature", _NOTHING),
    _table(
        "bpm_process_instance",
        Way.REPLACED,
        "plain:business_key,state,parent_wait_id,parent_part,parent_element_id,message_name,message_key,history_head "
        "person:started_by text:end_reason data:variables",
        _ENGINE_STATE,
    ),
    _table("bpm_state_part", Way.REPLACED, "plain:part data:data", _ENGINE_STATE),
    _table(
        "bpm_task",
        Way.REPLACED,
        "plain:business_key,wait_id,part,element_id,name,words,state,candidate_groups,form_id "
        "person:assignee,candidate_users,handed_by,completed_by",
        ("who has which task", OFFICE, PLAN, ARCHIVED),
    ),
    _table(
        "bpm_task_candidate",
        Way.REPLACED,
        "plain:element_id,business_key person:candidate,assignee",
        ("who may take a task", OFFICE, PLAN, "until it is done"),
    ),
    _table("bpm_task_name", Way.NONE, "plain:element_id,words", _NOTHING),
    _table("bpm_subject", Way.NONE, "plain:key,words", _NOTHING),
    _table(
        "bpm_job",
        Way.REPLACED,
        "plain:kind,type,element_id,wait_id,part,state,lock_owner text:error data:payload",
        _ENGINE_STATE,
    ),
    _table("bpm_incident", Way.REPLACED, "plain:element_id,code,state text:message person:resolved_by", _ENGINE_STATE),
    _table("bpm_message", Way.REPLACED, "plain:name,correlation_key,message_id,state data:variables", _ENGINE_STATE),
    _table("bpm_subscription", Way.NONE, "plain:kind,name,correlation_key,element_id,wait_id,part", _NOTHING),
    _table(
        "bpm_outbox", Way.REPLACED, "plain:topic data:payload", ("facts to be sent on", OFFICE, NOBODY, "until sent")
    ),
    _table(
        "bpm_command",
        Way.REPLACED,
        "plain:key,digest data:answer",
        ("doing nothing twice", OFFICE, NOBODY, "30 days"),
    ),
    _table(
        "bpm_deployment",
        Way.REPLACED,
        "person:author plain:capacity,warnings text:note",
        ("who changed a process", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    _table(
        "bpm_process_definition",
        Way.REPLACED,
        "plain:key,version_tag,name,bundle_hash,file person:author text:note",
        ("who changed a process", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    _table(
        "bpm_draft",
        Way.REPLACED,
        "plain:process_id,state,version_tag person:created_by,changed_by,proposed_by text:title,note",
        ("who changes a process", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    _table(
        "bpm_draft_event",
        Way.REPLACED,
        "plain:kind,capacity person:actor text:note",
        ("who proposed and who approved a change", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    _table(
        "bpm_migration_batch",
        Way.REPLACED,
        "plain:plan,capacity person:asked_by text:reason",
        ("who moved running processes to another version", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    _table("bpm_migration_item", Way.NONE, "plain:state,obstacles", _NOTHING),
    _table(
        "trial_run",
        Way.DELETED,
        "person:person_id data:script",
        ("what a person tried out in a draft", OFFICE, "the person", "SAANPHAEN_KEEP_DRAFTS days unchanged"),
    ),
    _table(
        "trial_scenario",
        Way.REPLACED,
        "plain:played_with person:saved_by text:name data:script,expected,found",
        ("what a change of a process must come through", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    _table(
        "web_draft_comment",
        Way.REPLACED,
        "plain:element_id,step person:asked_by,answered_by text:text,answer",
        ("what was asked and answered about a change", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
    _table(
        "web_draft_presence",
        Way.DELETED,
        "person:person_id",
        ("who has a draft of a process open", OFFICE, ADMINISTRATORS, "a day"),
    ),
    _table("bpm_draft_file", Way.NONE, "plain:name,content", _NOTHING),
    _table("bpm_draft_past", Way.NONE, "plain:name,content,digest", _NOTHING),
    _table("bpm_bundle_file", Way.NONE, "plain:name,kind,form_id,sha256", _NOTHING),
    _table("bpm_decision", Way.NONE, "plain:key,version_tag,name,file,files", _NOTHING),
    _table("bpm_resource", Way.NONE, "plain:sha256,content", _NOTHING),
)
"""Every table of the product; diagrams and forms (`bpm_resource`) may not name persons, which is the author's duty."""

BY_TABLE: Final = {kept.table: kept for kept in INVENTORY}
PERSONAL: Final = tuple(kept for kept in INVENTORY if kept.way is not Way.NONE)
