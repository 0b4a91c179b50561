"""Puts the generated titles of drafts that were begun on English pages into Thai, from which both languages come."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import column, select, table

from saanphaen.web.conversions.conversion import Conversion, Installation

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# A title is no part of the audit trail, and the engine changes it only while a draft is being edited.
_DRAFTS: Final = table("bpm_draft", column("id"), column("title"))
# For example, "Change a project (draft from version 2, set 3)".
_FROM_VERSION: Final = re.compile(r"^.* \(draft from version (\d+)(?:, set (\d+))?\)")
_ENGLISH_ENDING: Final = re.compile(r"(\(draft from version [^)]*\)|: back to version \d+| \(copy\))(?: \(สำเนา\))*$")


def _english_titles(read: UnitOfWork) -> Iterable[int]:
    return [draft.id for draft in read.session.execute(select(_DRAFTS)) if _ENGLISH_ENDING.search(draft.title)]


def _put_into_thai(uow: UnitOfWork, draft_id: int, _installation: Installation) -> None:
    draft = uow.drafts.get(draft_id)
    title = draft.title
    if draft.base_id is not None and (generated := _FROM_VERSION.match(title)):
        base = uow.deployments.get(draft.base_id)
        nth = f" ชุดที่ {generated[2]}" if generated[2] else ""
        title = f"{base.name or base.key:.150} (ร่างแก้ไขจากรุ่น {generated[1]}{nth}){title[generated.end() :]}"
    title = title.replace(": back to version ", ": กลับไปใช้รุ่นที่ ").replace(" (copy)", " (สำเนา)")
    uow.session.execute(_DRAFTS.update().where(_DRAFTS.c.id == draft_id).values(title=title[:200]))


CONVERSION: Final = Conversion("Translating the titles of drafts", _english_titles, _put_into_thai)
