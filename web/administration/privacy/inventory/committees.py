"""The personal data in the tables of committees."""

from __future__ import annotations

from typing import Final

from web.administration.privacy.inventory.terms import NOTHING, OFFICE, table
from web.administration.privacy.table_descriptions import Way

_WHY: Final = ("who sat on a committee and what it resolved", OFFICE, "the unit's staff")
_PROOF: Final = (*_WHY, "for good, as proof")
TABLES: Final = (
    table("committee", Way.NONE, "plain:unit,settings", NOTHING),
    table(
        "committee_seat", Way.BY_LAW, "plain:unit,reference text:title,holder", (*_WHY, "until the seats are changed")
    ),
    table(
        "committee_meeting",
        Way.BY_LAW,
        "plain:unit,number,stage,settings,instance_id,sha256,minutes_format text:place,reason,guests,correction "
        "person:recorded_by,signed_by",
        _PROOF,
    ),
    table("committee_member", Way.BY_LAW, "plain:presence text:title,holder,representative", _PROOF),
    table(
        "committee_item",
        Way.BY_LAW,
        "plain:source,shown,recusals,outcome text:title,summary,discussion,dissent,result",
        _PROOF,
    ),
    table("committee_pack", Way.BY_LAW, "plain:agenda_mark text:omitted data:body", (*_WHY, "365 days")),
)
