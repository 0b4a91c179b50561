"""The personal data in the tables of the holiday calendar, deadlines and their analytics.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged. In the stored
names, a clock is a deadline, a ladder is an escalation policy and a rung is one of its levels.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    ARCHIVED,
    LEGAL_DUTY,
    NO_PERSONAL_DATA,
    PLAN_READERS,
    PUBLIC_TASK,
    table,
)
from saanphaen.web.administration.privacy.table_descriptions import Treatment
from saanphaen.workflows.deadlines.conversation.form_files import files_in_use

_CONVERSATION: Final = ("the conversation on a task", PUBLIC_TASK, "the readers of each note", "as long as the case")
_FILES: Final = (
    "files in notes and task forms",
    PUBLIC_TASK,
    "the readers of each note or form",
    "as long as the case; anonymisation keeps only the files of submitted forms",
)

TABLES: Final = (
    table(
        "case_note",
        Treatment.REPLACED,
        "plain:kind,capacity,side,responsible,shared_with,deciders,cause person:author,addressee text:text",
        _CONVERSATION,
    ),
    table(
        "case_file",
        Treatment.DELETED,
        "plain:sha256,media_type person:author text:name",
        _FILES,
        kept_rows=files_in_use,
    ),
    table(
        "clock_clock",
        Treatment.REPLACED,
        "plain:business_key,process_id,element_id,name,unit,groups,started_by,rule,basis,period,state,role,ladder "
        "person:users,assignee",
        ("until when a task is due", PUBLIC_TASK, PLAN_READERS, ARCHIVED),
    ),
    table(
        "clock_event",
        Treatment.BY_LAW,
        "plain:kind,capacity,order_ref,ladder person:actor text:reason data:told",
        ("what happened to a due date, and who was reminded", LEGAL_DUTY, PLAN_READERS, ARCHIVED),
    ),
    table(
        "deadline_cause",
        Treatment.BY_LAW,
        "plain:cause,capacity person:actor text:note",
        ("why a step is late", PUBLIC_TASK, PLAN_READERS, ARCHIVED),
    ),
    table(
        "clock_ladder_revision",
        Treatment.REPLACED,
        "plain:stamp,capacity person:actor text:reason",
        (
            "who changed the ladders of reminders",
            PUBLIC_TASK,
            ADMINISTRATORS,
            "for good: it shows why people were reminded",
        ),
    ),
    table("clock_ladder", Treatment.NONE, "plain:name,title,rungs", NO_PERSONAL_DATA),
    table("clock_ladder_use", Treatment.NONE, "plain:process_id,element_id,role,unit,ladder", NO_PERSONAL_DATA),
    table(
        "clock_order",
        Treatment.BY_LAW,
        "plain:kind,number,authority,capacity person:recorded_by text:reason",
        ("by which order a due date was moved", LEGAL_DUTY, PLAN_READERS, ARCHIVED),
    ),
    table("clock_deed", Treatment.NONE, "plain:deed,value,outcome", NO_PERSONAL_DATA),
    table("analytics_case", Treatment.NONE, "plain:process_id,unit,region,state,path_key", NO_PERSONAL_DATA),
    table("analytics_path", Treatment.NONE, "plain:key,steps,flows", NO_PERSONAL_DATA),
    table("analytics_step", Treatment.NONE, "plain:process_id,element_id,kind,state,area", NO_PERSONAL_DATA),
    table("analytics_escalation", Treatment.NONE, "", NO_PERSONAL_DATA),
    table("cal_holiday", Treatment.NONE, "plain:area,name,kind,source", NO_PERSONAL_DATA),
    table("cal_hours", Treatment.NONE, "plain:area", NO_PERSONAL_DATA),
    table(
        "cal_revision",
        Treatment.REPLACED,
        "plain:stamp person:by text:note",
        ("who changed the calendar", PUBLIC_TASK, ADMINISTRATORS, "for good: dates were counted by it"),
    ),
)
