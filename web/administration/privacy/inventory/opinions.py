"""The personal data in the opinion register."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import ARCHIVED, NOBODY, NOTHING, OFFICE, RECORD, SAFETY, table
from web.administration.privacy.table_descriptions import Way

_READERS: Final = "who sees the plan (personal numbers: its planners); everybody what was released or published"

TABLES: Final = (
    table(
        "plan_opinion",
        Way.REPLACED,
        "plain:sector,channel,disposition,way,state,about,area,digest,alike,once,held_for,burst,ground name:speaker "
        "text:on_what,text,reason,public_text,ground_note person:answered_by,entered_by",
        ("what was said in a consultation and what became of it", OFFICE, _READERS, ARCHIVED),
    ),
    table(
        "plan_opinion_group",
        Way.REPLACED,
        "plain:about,owner,disposition text:topic,reason,passed_to,reply person:answered_by",
        ("the answer to a group of opinions", OFFICE, _READERS, ARCHIVED),
    ),
    table("opinion_receipt", Way.NONE, "plain:code_hash,counter", NOTHING),
    table(
        "opinion_counter",
        Way.DELETED,
        "plain:label trace:key",
        ("holding floods of opinions, by a keyed mark of network and browser", SAFETY, NOBODY, "until midnight"),
    ),
    table(
        "opinion_contact",
        Way.DELETED,
        "secret:sealed,mailbox",
        (
            "telling a sender of the answers and of later changes",
            OFFICE,
            NOBODY,
            "SAANPHAEN_KEEP_CONTACTS days after that; for an accepted opinion, at least until the plan ends",
        ),
    ),
    table("opinion_effect", Way.REPLACED, "plain:kind,uid,reported_loss text:text,proof", RECORD),
    table("opinion_loss_reason", Way.REPLACED, "plain:loss text:text", RECORD),
    table("opinion_reason_template", Way.REPLACED, "plain:unit text:text", RECORD),
    table("opinion_shortening", Way.REPLACED, "plain:order_number text:reason", RECORD),
    table("opinion_act", Way.REPLACED, "plain:act,capacity text:text person:actor", RECORD),
    table("opinion_assignment", Way.NONE, "plain:position,run", NOTHING),
)
