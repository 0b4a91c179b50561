"""The personal data in the tables of the organisation (org_*) and the search index.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    ARCHIVED,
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
        "org_person",
        Treatment.ERASED,
        "person:id name:name contact:email plain:email_supplied_by secret:name_order",
        (
            "who may act",
            PUBLIC_TASK,
            "colleagues; the name wherever the person acted",
            "until anonymised, on request or in the yearly review",
        ),
    ),
    table(
        "org_holding",
        Treatment.REPLACED,
        "person:person_id,recorded_by,ended_by plain:position,title text:end_reason",
        ("who held which position when", LEGAL_DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "org_acting_order",
        Treatment.REPLACED,
        "person:person_id,recorded_by,ended_by plain:position,kind,number text:end_reason",
        ("who acted for whom by which order", LEGAL_DUTY, PLAN_READERS, ARCHIVED),
    ),
    table(
        "org_absence",
        Treatment.REPLACED,
        "person:person_id,substitute_id,recorded_by,ended_by plain:number text:reason,end_reason",
        ("who was away, and who did the work", PUBLIC_TASK, "the office", ARCHIVED),
    ),
    table(
        "org_moved_task",
        Treatment.REPLACED,
        "person:assignee",
        ("who has an absent person's task, so that it can return", PUBLIC_TASK, "nobody", "until the absence ends"),
    ),
    table(
        "org_request",
        Treatment.BY_LAW,
        "person:requester plain:position",
        ("who made a request, and in which position", PUBLIC_TASK, "the readers of the request", "as long as the case"),
    ),
    table(
        "org_request_reader",
        Treatment.BY_LAW,
        "person:person_id plain:position",
        ("who may read a request", PUBLIC_TASK, NOBODY, "as long as the case"),
    ),
    table("org_request_task", Treatment.NONE, "", NO_PERSONAL_DATA),
    table(
        "org_second_person_rule",
        Treatment.REPLACED,
        "plain:acts,known,capacity person:saved_by text:reason",
        ("who said for which acts a second person is asked", LEGAL_DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table(
        "name_translation",
        Treatment.REPLACED,
        "plain:source,english,capacity person:saved_by",
        ("who changed a translation", LEGAL_DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table(
        "org_role_name",
        Treatment.REPLACED,
        "plain:role,name_th,name_en,title_th,title_en,capacity person:saved_by text:reason",
        ("who renamed a role", LEGAL_DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table(
        "org_substitute_rule",
        Treatment.REPLACED,
        "plain:role,office,above,capacity person:saved_by text:reason",
        ("who said who may act for whom", LEGAL_DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table(
        "org_correction",
        Treatment.REPLACED,
        "plain:unit,what person:person_id,recorded_by name:before,after text:reason",
        ("what was corrected of persons and offices", LEGAL_DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table(
        "org_unit",
        Treatment.NONE,
        "plain:code,kind,name_th,name_order,name_en,parent,sector,merged_into",
        NO_PERSONAL_DATA,
    ),
    table(
        "org_words",
        Treatment.DELETED,
        "person:person_id plain:unit contact:words",
        ("finding people and offices by name, position and address", PUBLIC_TASK, NOBODY, "as long as the person"),
    ),
    table(
        "search_entry",
        Treatment.DELETED,
        "plain:source,part,category,scope,kind,audience text:title,title_words,words,text data:facts",
        (
            "finding records by their words",
            PUBLIC_TASK,
            "who reads the indexed record",
            "as long as the indexed record",
        ),
    ),
    table("search_change", Treatment.NONE, "plain:source,part", NO_PERSONAL_DATA),
    table("org_position", Treatment.NONE, "plain:code,role,unit", NO_PERSONAL_DATA),
    table("org_cluster_membership", Treatment.NONE, "plain:province,cluster,source", NO_PERSONAL_DATA),
)
