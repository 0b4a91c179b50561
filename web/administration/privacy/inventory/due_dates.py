"""The personal data in the tables of the holiday calendar, deadlines and their analytics."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    ARCHIVED,
    DUTY,
    NOTHING,
    OFFICE,
    PLAN,
    table,
)
from web.administration.privacy.table_descriptions import Way

TABLES: Final = (
    table(
        "clock_clock",
        Way.REPLACED,
        "plain:business_key,process_id,element_id,name,unit,groups,started_by,rule,basis,period,state,role,ladder "
        "person:users,assignee",
        ("until when a task is due", OFFICE, PLAN, ARCHIVED),
    ),
    table(
        "clock_event",
        Way.BY_LAW,
        "plain:kind,capacity,order_ref,ladder person:actor text:reason data:told",
        ("what happened to a due date, and who was reminded", DUTY, PLAN, ARCHIVED),
    ),
    table(
        "deadline_cause",
        Way.BY_LAW,
        "plain:cause,capacity person:actor text:note",
        ("why a step is late", OFFICE, PLAN, ARCHIVED),
    ),
    table(
        "clock_ladder_revision",
        Way.REPLACED,
        "plain:stamp,capacity person:actor text:reason",
        ("who changed the ladders of reminders", OFFICE, ADMINISTRATORS, "for good: it shows why people were reminded"),
    ),
    table("clock_ladder", Way.NONE, "plain:name,title,rungs", NOTHING),
    table("clock_ladder_use", Way.NONE, "plain:process_id,element_id,role,ladder", NOTHING),
    table(
        "clock_order",
        Way.BY_LAW,
        "plain:kind,number,authority,capacity person:recorded_by text:reason",
        ("by which order a due date was moved", DUTY, PLAN, ARCHIVED),
    ),
    table("clock_deed", Way.NONE, "plain:deed,value,outcome", NOTHING),
    table("analytics_case", Way.NONE, "plain:process_id,unit,region,state,path_key", NOTHING),
    table("analytics_path", Way.NONE, "plain:key,steps,flows", NOTHING),
    table("analytics_step", Way.NONE, "plain:process_id,element_id,kind,state,area", NOTHING),
    table("analytics_escalation", Way.NONE, "", NOTHING),
    table("cal_holiday", Way.NONE, "plain:area,name,kind,source", NOTHING),
    table("cal_hours", Way.NONE, "plain:area", NOTHING),
    table(
        "cal_revision",
        Way.REPLACED,
        "plain:stamp person:by text:note",
        ("who changed the calendar", OFFICE, ADMINISTRATORS, "for good: dates were counted by it"),
    ),
)
