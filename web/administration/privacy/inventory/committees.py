"""The personal data in the tables of committees.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged.
"""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import NO_PERSONAL_DATA, PUBLIC_TASK, table
from web.administration.privacy.table_descriptions import Treatment

_WHY: Final = ("who sat on a committee and what it resolved", PUBLIC_TASK, "the unit's staff")
_PROOF: Final = (*_WHY, "for good, as proof")
TABLES: Final = (
    table("committee", Treatment.NONE, "plain:unit,settings", NO_PERSONAL_DATA),
    table(
        "committee_seat",
        Treatment.BY_LAW,
        "plain:unit,reference text:title,holder",
        (*_WHY, "until the seats are changed"),
    ),
    table(
        "committee_meeting",
        Treatment.BY_LAW,
        "plain:unit,number,stage,settings,instance_id,sha256,minutes_format text:place,reason,guests,correction "
        "person:recorded_by,signed_by",
        _PROOF,
    ),
    table("committee_member", Treatment.BY_LAW, "plain:presence text:title,holder,representative", _PROOF),
    table(
        "committee_item",
        Treatment.BY_LAW,
        "plain:source,shown,recusals,outcome text:title,summary,discussion,dissent,result",
        _PROOF,
    ),
    table("committee_pack", Treatment.BY_LAW, "plain:agenda_mark text:omitted data:body", (*_WHY, "365 days")),
)
