"""The personal data in the tables of plans (plan_*), their content (content_*) and generated documents (paper_*)."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import (
    ARCHIVED,
    DUTY,
    NOTHING,
    OFFICE,
    PLAN,
    RECORD,
    SAFETY,
    table,
)
from web.administration.privacy.table_descriptions import Way

TABLES: Final = (
    table(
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
    table("plan_registration", Way.BY_LAW, "text:letter", RECORD),
    table("plan_file", Way.BY_LAW, "plain:role,media_type,sha256,capacity text:name person:uploaded_by", RECORD),
    table(
        "plan_return_file",
        Way.BY_LAW,
        "plain:unit,media_type,sha256,capacity text:name person:uploaded_by",
        ("the files that an agency sent with its data", OFFICE, "the agency; the unit that makes the plan", ARCHIVED),
    ),
    table(
        "content_object",
        Way.REPLACED,
        "plain:uid,kind,parent,derived_from data:body",
        ("the working copy of a plan", OFFICE, "the unit that makes the plan", ARCHIVED),
    ),
    table(
        "content_change",
        Way.BY_LAW,
        "plain:uid,act,field,capacity data:old,new person:actor",
        ("who wrote what in a plan", OFFICE, "the unit that makes the plan", ARCHIVED),
    ),
    table(
        "content_comment",
        Way.REPLACED,
        "plain:uid,anchor,owner_position,asked_as text:quote,text,answer person:owner,asked_by,settled_by",
        ("comments on a working copy", OFFICE, "the unit that makes the plan; an office its own", ARCHIVED),
    ),
    table(
        "content_presence",
        Way.DELETED,
        "plain:uid,spot person:person_id",
        ("who is writing where in a plan", OFFICE, "who reads that part of the working copy", "a day"),
    ),
    table(
        "content_duplicates",
        Way.DELETED,
        "plain:sha256,found data:asked",
        ("which projects are likely duplicates", OFFICE, "who reads the working copy", "a month"),
    ),
    table(
        "paper_book",
        Way.BY_LAW,
        "plain:state,version,content_sha256,pdf_sha256,docx_sha256 data:troubles,pdf,docx",
        ("the plan as a book", OFFICE, "who reads the edition", f"{ARCHIVED}; of a working copy a day"),
    ),
    table(
        "paper_earlier_book",
        Way.BY_LAW,
        "plain:pdf_sha256,docx_sha256 data:pdf,docx",
        ("replaced prints of the plan book", OFFICE, "the plan's unit, administrators, auditors", ARCHIVED),
    ),
    table(
        "paper_public_book",
        Way.BY_LAW,
        "plain:stamp,source_sha256 data:pdf",
        ("the approved plan as a book, with personal data masked", OFFICE, "everybody", ARCHIVED),
    ),
    table(
        "paper_letter",
        Way.BY_LAW,
        "plain:task_id,kind,mark,version,pdf_sha256,docx_sha256,capacity data:pdf,docx person:actor",
        ("letters and minutes as they were printed", OFFICE, PLAN, ARCHIVED),
    ),
    table(
        "paper_letterhead",
        Way.BY_LAW,
        "plain:unit,prefix,post,book_digits,emblem,capacity text:address,owner,contact name:signer person:actor",
        ("what a unit's letters say of it", OFFICE, PLAN, ARCHIVED),
    ),
    table("paper_file", Way.BY_LAW, "plain:format,name,sha256 data:body", RECORD),
    table(
        "paper_printing", Way.BY_LAW, "plain:code,state,version,capacity data:troubles text:reason person:actor", RECORD
    ),
    table(
        "paper_template",
        Way.BY_LAW,
        "plain:unit,layout,letters,source,digits,money,font,capacity text:note person:actor",
        ("who changed the official forms", OFFICE, "administrators, auditors", ARCHIVED),
    ),
    table("seal_certificate", Way.NONE, "plain:fingerprint,unit,pem,subject", NOTHING),
    table("paper_font", Way.NONE, "plain:sha256,family,body", NOTHING),
    table(
        "content_offer",
        Way.REPLACED,
        "plain:province,uid,sha256,provinces,state,into_uid,reference text:name,note,reason,into_name "
        "person:sent_by,answered_by",
        ("what a province offered to its cluster, and the answer", OFFICE, "the province; its cluster", ARCHIVED),
    ),
    table("content_image", Way.NONE, "plain:sha256,holder", NOTHING),
    table("content_assignment", Way.NONE, "plain:uid,position,run", NOTHING),
    table(
        "content_project",
        Way.BY_LAW,
        "plain:sha256,uid,offices,areas,points text:name,leads,places,words,ministries",
        RECORD,
    ),
    table("content_file", Way.BY_LAW, "plain:sha256 data:body", RECORD),
    table("plan_cycle_rules", Way.BY_LAW, "person:actor", RECORD),
    table("content_finding_rule", Way.BY_LAW, "plain:process_id,element_id,code,demand,capacity person:actor", RECORD),
    table("reference_tree", Way.NONE, "plain:code,title,area,source,sha256", NOTHING),
    table("reference_node", Way.NONE, "plain:code,parent,name,kpi", NOTHING),
    table("plan_pin", Way.REPLACED, "plain:body,task_id,uid,capacity text:name,text person:actor", RECORD),
    table("plan_edition", Way.BY_LAW, "plain:state,hash,capacity text:note person:created_by", RECORD),
    table(
        "plan_enclosure_rule",
        Way.BY_LAW,
        "plain:process_id,element_id,role,demand,capacity person:actor",
        RECORD,
    ),
    table(
        "plan_sending",
        Way.BY_LAW,
        "plain:edition_hash,process_id,element_id,missing,capacity text:reason person:actor",
        RECORD,
    ),
    table(
        "plan_decision",
        Way.BY_LAW,
        "plain:body,subject,outcome,word,edition_hash,meeting_no,capacity,task_id text:comment,remarks,correction "
        "person:actor",
        RECORD,
    ),
    table(
        "plan_left_out",
        Way.BY_LAW,
        "plain:business_key,task_id,element_id,name,body,legal_basis,capacity text:reason person:asked_by,approved_by",
        RECORD,
    ),
    table("plan_cycle_reissue", Way.BY_LAW, "text:reason plain:order_ref,capacity person:actor", RECORD),
    table(
        "plan_observation",
        Way.REPLACED,
        "plain:unit,body,owner,state,closed_capacity,about text:text,proof person:closed_by",
        RECORD,
    ),
    table("plan_withholding", Way.BY_LAW, "plain:sha256,name,capacity text:reason person:actor", RECORD),
    table("plan_carrying", Way.REPLACED, "plain:why,capacity text:reason person:actor", RECORD),
    table(
        "plan_attendance",
        Way.REPLACED,
        "plain:sector,presence name:name",
        ("who came to a consultation", DUTY, PLAN, ARCHIVED),
    ),
    table(
        "plan_invitation",
        Way.REPLACED,
        "plain:sector,unit,role name:name",
        ("who was invited to a consultation", DUTY, PLAN, ARCHIVED),
    ),
    table("opinion_forum", Way.REPLACED, "text:for_whom,joining,assistance,other_ways person:saved_by", RECORD),
    table("plan_consultation", Way.REPLACED, "text:place,summary plain:channel,letter_number", RECORD),
    table(
        "plan_data_return",
        Way.REPLACED,
        "plain:unit,role text:name,summary,needs,source person:returned_by",
        ("what an agency sent to a plan", OFFICE, PLAN, ARCHIVED),
    ),
    table(
        "plan_cluster_input",
        Way.REPLACED,
        "plain:province,state text:projects,summary,comment person:sent_by",
        ("what a province sent to its cluster", OFFICE, PLAN, ARCHIVED),
    ),
    table(
        "plan_step",
        Way.REPLACED,
        "plain:process_id,element_id,stage,task_id,name,groups,due_step,state,capacity,outcome person:actor",
        RECORD,
    ),
    table(
        "plan_document",
        Way.NONE,
        "plain:unit,level,plan_key,title,state,review_stage,submission_number,url,emenscr_code",
        NOTHING,
    ),
    table(
        "plan_cycle",
        Way.REPLACED,
        "plain:code,name,kind,state,cabinet_verb,ending_body,circular_number person:opened_by",
        RECORD,
    ),
    table("plan_cycle_due", Way.NONE, "plain:step,unit", NOTHING),
    table("plan_cycle_unit", Way.NONE, "plain:unit,level,name,region,cluster", NOTHING),
    table("plan_setting", Way.NONE, "plain:name,value", NOTHING),
)
