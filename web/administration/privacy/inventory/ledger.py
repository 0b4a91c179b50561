"""The personal data in the tables of budget years.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import NO_PERSONAL_DATA, PUBLIC_TASK, table
from saanphaen.web.administration.privacy.table_descriptions import Treatment

_LEDGER_TERMS: Final = (
    "who kept the budget ledger",
    PUBLIC_TASK,
    "the unit's staff and those above it",
    "for good, as proof",
)
TABLES: Final = (
    table("budget_year", Treatment.NONE, "plain:unit", NO_PERSONAL_DATA),
    table(
        "budget_project",
        Treatment.BY_LAW,
        "plain:uid,code,issue_uid,issue_name,owner,district,state,codes,corrected "
        "text:name,owner_name,brief,extension_letter",
        ("the projects in force", PUBLIC_TASK, "the unit's staff, those above it and the owner", "for good, as proof"),
    ),
    table(
        "delivery_release",
        Treatment.BY_LAW,
        "plain:capacity,sha256 text:content person:recorded_by",
        ("released progress", PUBLIC_TASK, "everybody; only staff see who released it", "for good, as proof"),
    ),
    table("budget_activity", Treatment.NONE, "plain:uid,name,state,outcome,district", NO_PERSONAL_DATA),
    table("project_change_project", Treatment.NONE, "plain:uid", NO_PERSONAL_DATA),
    table("budget_reentry", Treatment.NONE, "plain:action", NO_PERSONAL_DATA),
    table(
        "entry_note",
        Treatment.BY_LAW,
        "plain:kind,entry_key,action,capacity text:reason,value person:author",
        ("who withdrew or corrected an entry, and why", PUBLIC_TASK, "who sees the entry", "for good, as proof"),
    ),
    table("progress_request", Treatment.NONE, "plain:office,task_id", NO_PERSONAL_DATA),
    table("progress_schedule", Treatment.NONE, "", NO_PERSONAL_DATA),
    table(
        "budget_reported_spending",
        Treatment.NONE,
        "plain:uncovered_shares,omitted_contracts,withdrawn_amount",
        NO_PERSONAL_DATA,
    ),
    table(
        "budget_contract",
        Treatment.BY_LAW,
        "plain:capacity text:number,contractor,reason person:recorded_by",
        (
            "contracts, whose contractors may be individuals",
            PUBLIC_TASK,
            "the unit's staff, those above it and the owner; releases name only juristic persons",
            "for good, as proof",
        ),
    ),
    table("budget_contract_share", Treatment.NONE, "plain:activity_uid,lapsed_uid", NO_PERSONAL_DATA),
    table("progress_setting", Treatment.NONE, "plain:unit", NO_PERSONAL_DATA),
    table("completion_request", Treatment.NONE, "plain:position,checks", NO_PERSONAL_DATA),
    table("completion_schedule", Treatment.NONE, "", NO_PERSONAL_DATA),
    table(
        "site_visit",
        Treatment.BY_LAW,
        "plain:capacity,verdict text:visitors,finding,follow_up,follow_up_result person:recorded_by,changed_by",
        ("who visited a project", PUBLIC_TASK, "the unit's staff, those above it and the owner", "for good, as proof"),
    ),
    table(
        "site_photo",
        Treatment.BY_LAW,
        "plain:sha256,small_sha256,location text:caption person:recorded_by,approved_by",
        (
            "photographs, which may show people",
            PUBLIC_TASK,
            "the visit's readers; everybody if approved",
            "until deleted",
        ),
    ),
    table("spending_figure", Treatment.NONE, "plain:unit", NO_PERSONAL_DATA),
    table("signal", Treatment.NONE, "plain:rule,state", NO_PERSONAL_DATA),
    table(
        "signal_decision",
        Treatment.BY_LAW,
        "plain:state,item_keys,capacity,position text:comment,instruction person:recorded_by,replied_by",
        _LEDGER_TERMS,
    ),
    table("signal_check", Treatment.NONE, "plain:coverage", NO_PERSONAL_DATA),
    table("signal_item", Treatment.NONE, "plain:key,name,evidence,first_evidence", NO_PERSONAL_DATA),
    table("budget_line", Treatment.NONE, "plain:key,text,umbrella,category,code,expense,meaning", NO_PERSONAL_DATA),
    *(
        table(name, Treatment.BY_LAW, f"{columns} person:recorded_by", _LEDGER_TERMS)
        for name, columns in (
            ("budget_statement", "plain:capacity,kind,file_sha256,sha256 text:reference,file_name"),
            ("spending_report", "plain:scope,sha256,targets text:file_name"),
            ("spending_target", "plain:scope,expense,measure text:source"),
            ("budget_withdrawal", "plain:capacity text:reason"),
            ("budget_share", "plain:capacity"),
            ("budget_movement", "plain:capacity,kind,reference text:basis"),
            ("budget_year_end", "plain:capacity,exceptions,disputes"),
            ("budget_reservation", "plain:capacity,reference"),
            ("project_change", "plain:sha256,state,instance_id,requester text:content,note"),
            ("project_change_decision", "plain:capacity,task_id,step,outcome text:reference,comment"),
            ("progress_report", "plain:capacity,source,milestone text:outputs,obstacles,risks,note data:parts"),
            ("evaluation", "plain:capacity,unit text:figures"),
            ("evaluation_note", "plain:capacity,key,about text:about_name,text"),
            ("evaluation_answer", "plain:capacity text:lesson,reason"),
            ("budget_event", "plain:capacity,action text:detail"),
        )
    ),
)
