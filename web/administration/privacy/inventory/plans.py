"""The personal data in the tables of plans (plan_*), their content (content_*) and documents (paper_*).

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import (
    ARCHIVED,
    LEGAL_DUTY,
    NO_PERSONAL_DATA,
    OFFICIAL_RECORD_TERMS,
    PLAN_READERS,
    PUBLIC_TASK,
    SAFETY,
    table,
)
from saanphaen.web.administration.privacy.table_descriptions import Treatment

TABLES: Final = (
    table(
        "plan_file_read",
        Treatment.BY_LAW,
        "plain:name,sha256,capacity,way person:person_id",
        (
            "who read which file (s. 37)",
            SAFETY,
            "who writes or heads the plan; administrators; the person",
            "SAANPHAEN_KEEP_READS days",
        ),
    ),
    table("plan_registration", Treatment.BY_LAW, "text:letter", OFFICIAL_RECORD_TERMS),
    table(
        "plan_file",
        Treatment.BY_LAW,
        "plain:role,media_type,sha256,capacity text:name person:uploaded_by",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_return_file",
        Treatment.BY_LAW,
        "plain:unit,media_type,sha256,capacity text:name person:uploaded_by",
        (
            "the files that an agency sent with its data",
            PUBLIC_TASK,
            "the agency; the unit that makes the plan",
            ARCHIVED,
        ),
    ),
    table(
        "content_object",
        Treatment.REPLACED,
        "plain:uid,kind,parent,derived_from data:body",
        ("the working copy of a plan", PUBLIC_TASK, "the unit that makes the plan", ARCHIVED),
    ),
    table(
        "content_change",
        Treatment.BY_LAW,
        "plain:uid,act,field,capacity,removed_from data:old,new person:actor",
        ("who wrote what in a plan", PUBLIC_TASK, "the unit that makes the plan", ARCHIVED),
    ),
    table(
        "content_comment",
        Treatment.REPLACED,
        "plain:uid,anchor,owner_position,asked_as text:quote,text,answer person:asked_by,owner,settled_by",
        ("comments on a working copy", PUBLIC_TASK, "the unit that makes the plan; an office its own", ARCHIVED),
    ),
    table(
        "content_presence",
        Treatment.DELETED,
        "plain:uid,spot person:person_id",
        ("who is writing where in a plan", PUBLIC_TASK, "who reads that part of the working copy", "a day"),
    ),
    table(
        "content_duplicates",
        Treatment.DELETED,
        "plain:sha256,found data:asked",
        ("which projects are likely duplicates", PUBLIC_TASK, "who reads the working copy", "a month"),
    ),
    table(
        "paper_book",
        Treatment.BY_LAW,
        "plain:state,version,content_sha256,pdf_sha256,docx_sha256 data:troubles,pdf,docx",
        ("the plan as a book", PUBLIC_TASK, "who reads the edition", f"{ARCHIVED}; of a working copy a day"),
    ),
    table(
        "paper_requested_forms",
        Treatment.DELETED,
        "plain:state,version,content_sha256,formats data:troubles,pdf,docx,xlsx,summary",
        ("the official forms of a working copy", PUBLIC_TASK, "who reads the edition", "a day"),
    ),
    table(
        "paper_earlier_book",
        Treatment.BY_LAW,
        "plain:pdf_sha256,docx_sha256 data:pdf,docx",
        ("replaced prints of the plan book", PUBLIC_TASK, "the plan's unit, administrators, auditors", ARCHIVED),
    ),
    table(
        "paper_public_book",
        Treatment.BY_LAW,
        "plain:stamp,source_sha256 data:pdf",
        ("the approved plan as a book, with personal data masked", PUBLIC_TASK, "everybody", ARCHIVED),
    ),
    table(
        "paper_letter",
        Treatment.BY_LAW,
        "plain:task_id,kind,mark,version,pdf_sha256,docx_sha256,capacity data:pdf,docx person:actor",
        ("letters and minutes as they were printed", PUBLIC_TASK, PLAN_READERS, ARCHIVED),
    ),
    table(
        "paper_letterhead",
        Treatment.BY_LAW,
        "plain:unit,prefix,post,book_digits,emblem,capacity text:address,owner,contact name:signer person:actor",
        ("what a unit's letters say of it", PUBLIC_TASK, PLAN_READERS, ARCHIVED),
    ),
    table("paper_file", Treatment.BY_LAW, "plain:format,name,sha256 data:body", OFFICIAL_RECORD_TERMS),
    table(
        "paper_printing",
        Treatment.BY_LAW,
        "plain:code,state,version,capacity data:troubles text:reason person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "paper_template",
        Treatment.BY_LAW,
        "plain:unit,layout,letters,source,digits,money,font,capacity text:note person:actor",
        ("who changed the official forms", PUBLIC_TASK, "administrators, auditors", ARCHIVED),
    ),
    table("seal_certificate", Treatment.NONE, "plain:fingerprint,unit,pem,subject", NO_PERSONAL_DATA),
    table("paper_printed_file", Treatment.NONE, "plain:sha256,kind", NO_PERSONAL_DATA),
    table("paper_font", Treatment.NONE, "plain:sha256,family,body", NO_PERSONAL_DATA),
    table(
        "content_offer",
        Treatment.REPLACED,
        "plain:province,uid,sha256,provinces,state,into_uid,reference text:name,note,reason,into_name "
        "person:sent_by,answered_by",
        ("what a province offered to its cluster, and the answer", PUBLIC_TASK, "the province; its cluster", ARCHIVED),
    ),
    table(
        "proposal_event",
        Treatment.REPLACED,
        "plain:side,act,reference,target,scope,basis,file,forgotten_in text:reason,target_name person:author",
        ("who proposed or answered a project, and why", PUBLIC_TASK, "the sender; the receiver", ARCHIVED),
    ),
    table("proposal_statement", Treatment.NONE, "plain:province,uid,side,data", NO_PERSONAL_DATA),
    table("proposal_task", Treatment.NONE, "plain:unit,kind,plan_key,plan_state,run", NO_PERSONAL_DATA),
    table("content_image", Treatment.NONE, "plain:sha256,holder", NO_PERSONAL_DATA),
    table("content_assignment", Treatment.NONE, "plain:uid,position,run", NO_PERSONAL_DATA),
    table(
        "content_project",
        Treatment.BY_LAW,
        "plain:sha256,uid,offices,areas,points text:name,leads,places,words,ministries,issues,goals",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "content_amount", Treatment.BY_LAW, "plain:sha256,uid,funder,key,copied_key text:source", OFFICIAL_RECORD_TERMS
    ),
    table("content_pick", Treatment.NONE, "plain:sha256,key,planned_key", NO_PERSONAL_DATA),
    table(
        "content_funder_answer",
        Treatment.BY_LAW,
        "plain:funder,capacity text:source person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table("content_file", Treatment.BY_LAW, "plain:sha256 data:body", OFFICIAL_RECORD_TERMS),
    table("plan_cycle_rules", Treatment.BY_LAW, "person:actor", OFFICIAL_RECORD_TERMS),
    table(
        "content_finding_rule",
        Treatment.BY_LAW,
        "plain:process_id,element_id,code,demand,capacity person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table("reference_tree", Treatment.NONE, "plain:code,title,area,source,sha256", NO_PERSONAL_DATA),
    table("reference_node", Treatment.NONE, "plain:code,parent,name,kpi", NO_PERSONAL_DATA),
    table(
        "plan_pin",
        Treatment.REPLACED,
        "plain:body,task_id,uid,capacity text:name,text person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_delivery",
        Treatment.BY_LAW,
        "plain:digest,task_id,words,plans,capacity person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_edition", Treatment.BY_LAW, "plain:state,hash,capacity text:note person:created_by", OFFICIAL_RECORD_TERMS
    ),
    table(
        "plan_enclosure_rule",
        Treatment.BY_LAW,
        "plain:process_id,element_id,role,demand,capacity person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_sending",
        Treatment.BY_LAW,
        "plain:edition_hash,process_id,element_id,missing,capacity text:reason person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_decision",
        Treatment.BY_LAW,
        "plain:body,subject,outcome,word,edition_hash,meeting_no,capacity,task_id text:comment,remarks,correction "
        "person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_left_out",
        Treatment.BY_LAW,
        "plain:business_key,task_id,element_id,name,body,legal_basis,capacity text:reason person:asked_by,approved_by",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_cycle_reissue",
        Treatment.BY_LAW,
        "text:reason plain:order_ref,capacity person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_observation",
        Treatment.REPLACED,
        "plain:unit,body,owner,state,closed_capacity,about text:text,proof person:closed_by",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_withholding",
        Treatment.BY_LAW,
        "plain:sha256,name,capacity text:reason person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_file_search",
        Treatment.BY_LAW,
        "plain:sha256,media_type data:findings",
        (
            "the names, phone numbers and last digits of ID numbers in a plan's book",
            SAFETY,
            "the plan's planners; who decides on publishing it",
            ARCHIVED,
        ),
    ),
    table(
        "plan_publication_decision",
        Treatment.BY_LAW,
        "plain:sha256,ruling,copy_sha256,copy_media_type,capacity text:name,reason person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table("plan_publication_task", Treatment.NONE, "plain:instance_id", NO_PERSONAL_DATA),
    table("plan_carrying", Treatment.REPLACED, "plain:why,capacity text:reason person:actor", OFFICIAL_RECORD_TERMS),
    table(
        "plan_attendance",
        Treatment.REPLACED,
        "plain:sector,presence name:name",
        ("who came to a consultation", LEGAL_DUTY, PLAN_READERS, ARCHIVED),
    ),
    table(
        "plan_invitation",
        Treatment.REPLACED,
        "plain:sector,unit,role name:name",
        ("who was invited to a consultation", LEGAL_DUTY, PLAN_READERS, ARCHIVED),
    ),
    table(
        "opinion_forum",
        Treatment.REPLACED,
        "text:for_whom,joining,assistance,other_ways person:saved_by",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_consultation", Treatment.REPLACED, "text:place,summary plain:channel,letter_number", OFFICIAL_RECORD_TERMS
    ),
    table(
        "plan_data_return",
        Treatment.REPLACED,
        "plain:unit,role text:name,summary,needs,source person:returned_by",
        ("what an agency sent to a plan", PUBLIC_TASK, PLAN_READERS, ARCHIVED),
    ),
    table(
        "plan_cluster_input",
        Treatment.REPLACED,
        "plain:province,state text:projects,summary,comment person:sent_by",
        ("what a province sent to its cluster", PUBLIC_TASK, PLAN_READERS, ARCHIVED),
    ),
    table(
        "plan_step",
        Treatment.REPLACED,
        "plain:process_id,element_id,stage,task_id,name,groups,due_step,state,capacity,outcome person:actor",
        OFFICIAL_RECORD_TERMS,
    ),
    table(
        "plan_document",
        Treatment.NONE,
        "plain:unit,level,plan_key,title,state,review_stage,submission_number,url,emenscr_code,typed_offices",
        NO_PERSONAL_DATA,
    ),
    table(
        "plan_cycle",
        Treatment.REPLACED,
        "plain:code,name,kind,state,cabinet_verb,ending_body,circular_number person:opened_by",
        OFFICIAL_RECORD_TERMS,
    ),
    table("plan_cycle_due", Treatment.NONE, "plain:step,unit", NO_PERSONAL_DATA),
    table("plan_cycle_unit", Treatment.NONE, "plain:unit,level,name,region,cluster", NO_PERSONAL_DATA),
    table("data_conversion", Treatment.NONE, "plain:last_key", NO_PERSONAL_DATA),
    table("plan_setting", Treatment.NONE, "plain:name,value", NO_PERSONAL_DATA),
)
