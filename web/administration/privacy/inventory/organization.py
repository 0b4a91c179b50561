"""The personal data in the tables of the organisation (org_*) and the search index."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    ARCHIVED,
    DUTY,
    NOBODY,
    NOTHING,
    OFFICE,
    PLAN,
    table,
)
from web.administration.privacy.table_descriptions import Way

TABLES: Final = (
    table(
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
    table(
        "org_holding",
        Way.REPLACED,
        "person:person_id,recorded_by,ended_by plain:position,title text:end_reason",
        ("who held which position when", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "org_acting_order",
        Way.REPLACED,
        "person:person_id,recorded_by,ended_by plain:position,kind,number text:end_reason",
        ("who acted for whom by which order", DUTY, PLAN, ARCHIVED),
    ),
    table(
        "org_absence",
        Way.REPLACED,
        "person:person_id,substitute_id,recorded_by,ended_by text:reason,end_reason",
        ("who was away, and who did the work", OFFICE, "the office", ARCHIVED),
    ),
    table(
        "org_second_person_rule",
        Way.REPLACED,
        "plain:acts,known,capacity person:saved_by text:reason",
        ("who said for which acts a second person is asked", DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table(
        "name_translation",
        Way.REPLACED,
        "plain:source,english,capacity person:saved_by",
        ("who changed a translation", DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table(
        "org_role_name",
        Way.REPLACED,
        "plain:role,name_th,name_en,title_th,title_en,capacity person:saved_by text:reason",
        ("who renamed a role", DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table(
        "org_substitute_rule",
        Way.REPLACED,
        "plain:role,office,above,capacity person:saved_by text:reason",
        ("who said who may act for whom", DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table(
        "org_correction",
        Way.REPLACED,
        "plain:unit,what person:person_id,recorded_by name:before,after text:reason",
        ("what was corrected of persons and offices", DUTY, ADMINISTRATORS, "for good, as proof"),
    ),
    table("org_unit", Way.NONE, "plain:code,kind,name_th,name_order,name_en,parent,sector,merged_into", NOTHING),
    table(
        "org_words",
        Way.DELETED,
        "person:person_id plain:unit contact:words",
        ("finding people and offices by name, position and address", OFFICE, NOBODY, "as long as the person"),
    ),
    table(
        "search_entry",
        Way.DELETED,
        "plain:source,part,category,scope,kind,audience text:title,title_words,words,text data:facts",
        ("finding records by their words", OFFICE, "who reads the indexed record", "as long as the indexed record"),
    ),
    table("search_change", Way.NONE, "plain:source,part", NOTHING),
    table("org_position", Way.NONE, "plain:code,role,unit", NOTHING),
    table("org_cluster_membership", Way.NONE, "plain:province,cluster,source", NOTHING),
)
