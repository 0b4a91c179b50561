"""What the tables of trials and of what waits for a second person (trial_*, repair_*, second_*) keep of persons."""

from __future__ import annotations

from typing import Final

from web.privacy.inventory.terms import (
    ADMINISTRATORS,
    ARCHIVED,
    DUTY,
    OFFICE,
    table,
)
from web.privacy.kept import Way

TABLES: Final = (
    table(
        "repair_request",
        Way.REPLACED,
        "plain:state,capacity,answered_capacity person:asked_by,answered_by text:reason,note data:plan,places",
        ("who asked for and who approved a repair of a running plan", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "second_person_request",
        Way.REPLACED,
        "plain:act,state,capacity person:asked_by,answered_by text:says,note data:sent",
        ("who asked for and who approved a change of rules or rights", DUTY, ADMINISTRATORS, ARCHIVED),
    ),
    table(
        "trial_run",
        Way.DELETED,
        "person:person_id data:script",
        ("what a person tried out in a draft", OFFICE, "the person", "SAANPHAEN_KEEP_DRAFTS days unchanged"),
    ),
    table(
        "trial_scenario",
        Way.REPLACED,
        "plain:played_with person:saved_by text:name data:script,expected,found",
        ("what a change of a process must come through", DUTY, ADMINISTRATORS, "as long as the process"),
    ),
)
