"""The personal data in the tables of notifications (note_*, arrival_*)."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    OFFICE,
    table,
)
from web.administration.privacy.table_descriptions import Way

TABLES: Final = (
    table(
        "note_notification",
        Way.DELETED,
        "person:person_id plain:kind,key data:facts",
        ("what a person was told", OFFICE, "the person", "SAANPHAEN_KEEP_NOTIFICATIONS days"),
    ),
    table(
        "note_delivery",
        Way.DELETED,
        "plain:channel,kind,state,trouble,texts,taken_by person:person_id,asked_by secret:enclosed",
        ("what became of messages that left", OFFICE, ADMINISTRATORS, "SAANPHAEN_KEEP_NOTIFICATIONS days"),
    ),
    table(
        "note_preference",
        Way.DELETED,
        "person:person_id plain:choices,new_tasks,quiet_from,quiet_to,language",
        ("how a person wants to be told", OFFICE, "the person", "as long as the person"),
    ),
    table(
        "note_mute",
        Way.DELETED,
        "person:person_id plain:business_key text:reason",
        ("what a person wants to hear nothing about", OFFICE, "the person", "until the person ends it"),
    ),
    table(
        "note_address",
        Way.DELETED,
        "person:person_id plain:channel secret:lookup,secret contact:address text:name",
        ("where a person is told", OFFICE, "the person", "until the person takes it out"),
    ),
    table(
        "note_wording",
        Way.REPLACED,
        "plain:name,language,subject,body,capacity person:saved_by text:reason",
        ("who changed the texts of messages", OFFICE, ADMINISTRATORS, "for good: it shows what was sent"),
    ),
    table(
        "arrival_event",
        Way.REPLACED,
        "plain:kind person:actor text:detail",
        ("telling of new tasks", OFFICE, "nobody", "until told, some minutes"),
    ),
)
