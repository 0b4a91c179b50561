"""The personal data in the tables of invitations."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import DUTY, NOTHING, OFFICE, table
from web.administration.privacy.table_descriptions import Way

_READERS: Final = "the plan's drafters"
TABLES: Final = (
    table("invitation_link", Way.NONE, "plain:purpose,salt", NOTHING),
    table("invitation_participation", Way.NONE, "plain:reply,presence", NOTHING),
    table(
        "invitation_contact",
        Way.REPLACED,
        "name:representative text:email",
        ("inviting to a consultation", OFFICE, _READERS, "SAANPHAEN_KEEP_CONTACTS days after the link expires"),
    ),
    table(
        "invitation_walk_in",
        Way.REPLACED,
        "name:name plain:sector",
        ("who came to a consultation", DUTY, _READERS, "SAANPHAEN_KEEP_CONTACTS days, and until the minutes exist"),
    ),
)
