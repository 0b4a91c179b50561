"""The personal data in the tables of partnerships.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import PUBLIC_TASK, table
from saanphaen.web.administration.privacy.table_descriptions import Treatment

_RECORD: Final = (
    "partners' agreements",
    PUBLIC_TASK,
    "the unit's staff, those above it and the owner",
    "for good, as proof",
)
_OFFER: Final = (
    "answering an offer",
    PUBLIC_TASK,
    "the unit's planners",
    "SAANPHAEN_KEEP_CONTACTS days after the decision",
)
TABLES: Final = (
    *(
        table(name, Treatment.BY_LAW, columns, _RECORD)
        for name, columns in (
            ("partnership", "plain:unit,kind,state,sha256,instance_id text:title,purpose,reference,result"),
            ("partnership_commitment", "plain:partner_code,owner_code,about,about_name,instance_id text:description"),
            ("partnership_delivery", "text:reference"),
            ("partnership_file", "plain:sha256,media_type text:name"),
            ("partnership_event", "plain:action,capacity text:detail person:recorded_by"),
        )
    ),
    table(
        "partnership_offer",
        Treatment.BY_LAW,
        "plain:unit,key,about,about_name,state,instance_id text:organisation,contact,text",
        _OFFER,
    ),
)
