"""The personal data in the register of opinions from public consultations.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import (
    ARCHIVED,
    NO_PERSONAL_DATA,
    NOBODY,
    OFFICIAL_RECORD_TERMS,
    PUBLIC_TASK,
    SAFETY,
    table,
)
from saanphaen.web.administration.privacy.table_descriptions import Treatment

_READERS: Final = "who sees the plan (personal numbers: its planners); everybody what was released or published"

TABLES: Final = (
    table(
        "plan_opinion",
        Treatment.REPLACED,
        "plain:sector,channel,disposition,way,state,about,area,digest,alike,once,held_for,burst,ground name:speaker "
        "text:on_what,text,reason,public_text,ground_note person:answered_by,entered_by",
        ("what was said in a consultation and what became of it", PUBLIC_TASK, _READERS, ARCHIVED),
    ),
    table(
        "plan_opinion_group",
        Treatment.REPLACED,
        "plain:about,owner,disposition text:topic,reason,passed_to,reply,confirmed_phones person:answered_by",
        ("the answer to a group of opinions", PUBLIC_TASK, _READERS, ARCHIVED),
    ),
    table(
        "opinion_correction",
        Treatment.REPLACED,
        "plain:disposition text:topic,reason,passed_to,reply",
        ("the answer to a group of opinions", PUBLIC_TASK, _READERS, ARCHIVED),
    ),
    table("opinion_receipt", Treatment.NONE, "plain:code_hash,counter", NO_PERSONAL_DATA),
    table(
        "opinion_counter",
        Treatment.DELETED,
        "plain:label trace:key",
        ("holding floods of opinions, by a keyed mark of network and browser", SAFETY, NOBODY, "until midnight"),
    ),
    table(
        "opinion_contact",
        Treatment.DELETED,
        "secret:sealed,mailbox text:invitee_email",
        (
            "telling a sender of the answers and of later changes",
            PUBLIC_TASK,
            NOBODY,
            "SAANPHAEN_KEEP_CONTACTS days after that; for an accepted opinion, at least until the plan ends",
        ),
    ),
    table("opinion_effect", Treatment.REPLACED, "plain:kind,uid,reported_loss text:text,proof", OFFICIAL_RECORD_TERMS),
    table("opinion_loss_reason", Treatment.REPLACED, "plain:loss text:text", OFFICIAL_RECORD_TERMS),
    table("opinion_reason_template", Treatment.REPLACED, "plain:unit text:text", OFFICIAL_RECORD_TERMS),
    table("opinion_shortening", Treatment.REPLACED, "plain:order_number text:reason", OFFICIAL_RECORD_TERMS),
    table("opinion_act", Treatment.REPLACED, "plain:act,capacity text:text person:actor", OFFICIAL_RECORD_TERMS),
    table("opinion_assignment", Treatment.NONE, "plain:position,run", NO_PERSONAL_DATA),
)
