"""The personal data in the tables of committees.

The arguments of `table` are the name, what anonymisation does to the rows, the text columns as `kind:column,…` groups,
and a tuple of purpose, legal basis, readers and retention period. `BY_LAW` rows must be kept unchanged.
An item's `result` names the representatives who were present at its resolution.
"""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.inventory.terms import NO_PERSONAL_DATA, PUBLIC_TASK, table
from saanphaen.web.administration.privacy.table_descriptions import Treatment

_PURPOSE_BASIS_READERS: Final = ("who sat on a committee and what it resolved", PUBLIC_TASK, "the unit's staff")
_PERMANENT_RECORD_TERMS: Final = (*_PURPOSE_BASIS_READERS, "for good, as proof")
TABLES: Final = (
    table("committee", Treatment.NONE, "plain:unit,settings", NO_PERSONAL_DATA),
    table(
        "committee_seat",
        Treatment.BY_LAW,
        "plain:unit,reference text:title,holder",
        (*_PURPOSE_BASIS_READERS, "until the seats are changed"),
    ),
    table(
        "committee_meeting",
        Treatment.BY_LAW,
        "plain:unit,number,stage,settings,instance_id,sha256,minutes_format text:place,reason,guests,correction "
        "person:recorded_by,signed_by",
        _PERMANENT_RECORD_TERMS,
    ),
    table(
        "committee_member", Treatment.BY_LAW, "plain:presence text:title,holder,representative", _PERMANENT_RECORD_TERMS
    ),
    table(
        "committee_item",
        Treatment.BY_LAW,
        "plain:source,shown,recusals,outcome text:title,summary,discussion,dissent,result",
        _PERMANENT_RECORD_TERMS,
    ),
    table(
        "committee_pack",
        Treatment.BY_LAW,
        "plain:agenda_mark text:omitted data:body",
        (*_PURPOSE_BASIS_READERS, "365 days"),
    ),
)
