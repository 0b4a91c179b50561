"""The personal data in the tables of invitations.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import LEGAL_DUTY, NO_PERSONAL_DATA, PUBLIC_TASK, table
from saanphaen.web.administration.privacy.table_descriptions import Treatment

_READERS: Final = "the plan's drafters"
TABLES: Final = (
    table("invitation_link", Treatment.NONE, "plain:purpose,salt,code_offset,earlier_key", NO_PERSONAL_DATA),
    table("invitation_link_key", Treatment.NONE, "plain:fingerprint", NO_PERSONAL_DATA),
    table("invitation_participation", Treatment.NONE, "plain:reply,presence", NO_PERSONAL_DATA),
    table(
        "invitation_contact",
        Treatment.REPLACED,
        "name:representative,arrived_representative text:email",
        ("inviting to a consultation", PUBLIC_TASK, _READERS, "SAANPHAEN_KEEP_CONTACTS days after the link expires"),
    ),
    table(
        "invitation_walk_in",
        Treatment.REPLACED,
        "name:name plain:sector",
        (
            "who came to a consultation",
            LEGAL_DUTY,
            _READERS,
            "SAANPHAEN_KEEP_CONTACTS days, and until the minutes exist",
        ),
    ),
)
