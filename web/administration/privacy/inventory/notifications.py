"""The personal data in the tables of notifications (note_*) and of new tasks to announce (arrival_*).

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import (
    ADMINISTRATORS,
    PUBLIC_TASK,
    table,
)
from saanphaen.web.administration.privacy.table_descriptions import Treatment

TABLES: Final = (
    table(
        "note_notification",
        Treatment.DELETED,
        "person:person_id plain:kind,key data:facts",
        ("what a person was told", PUBLIC_TASK, "the person", "SAANPHAEN_KEEP_NOTIFICATIONS days"),
    ),
    table(
        "note_delivery",
        Treatment.DELETED,
        "plain:channel,kind,state,trouble,texts,taken_by person:person_id,asked_by secret:enclosed",
        ("what became of messages that left", PUBLIC_TASK, ADMINISTRATORS, "SAANPHAEN_KEEP_NOTIFICATIONS days"),
    ),
    table(
        "note_preference",
        Treatment.DELETED,
        "person:person_id plain:choices,new_tasks,quiet_from,quiet_to,language",
        ("how a person wants to be told", PUBLIC_TASK, "the person", "as long as the person"),
    ),
    table(
        "note_mute",
        Treatment.DELETED,
        "person:person_id plain:business_key text:reason",
        ("what a person wants to hear nothing about", PUBLIC_TASK, "the person", "until the person ends it"),
    ),
    table(
        "note_address",
        Treatment.DELETED,
        "person:person_id plain:channel secret:lookup,secret contact:address text:name",
        ("where a person is told", PUBLIC_TASK, "the person", "until the person takes it out"),
    ),
    table(
        "note_wording",
        Treatment.REPLACED,
        "plain:name,language,subject,body,capacity person:saved_by text:reason",
        ("who changed the texts of messages", PUBLIC_TASK, ADMINISTRATORS, "for good: it shows what was sent"),
    ),
    table(
        "arrival_event",
        Treatment.REPLACED,
        "plain:kind person:actor text:detail",
        ("telling of new tasks", PUBLIC_TASK, "nobody", "until told, some minutes"),
    ),
)
