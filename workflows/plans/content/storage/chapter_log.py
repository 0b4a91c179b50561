"""Keeps the log of a chapter with tables small: an unchanged block or row is logged as its id alone.

Readers restore the full values by working backwards from the current chapter.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any, Final

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.models import ContentChange, ContentObject

_PAGE_SIZE: Final = 100


def shorten_blocks(old: Any, new: Any) -> tuple[Any, Any]:
    """Return the JSON values of a chapter's blocks before and after a change, as the log stores them."""
    if not old or not any("table" in block for block in new or ()):
        return old, new
    return _shorten(old, new), _shorten(new, old)


def is_shortened(parts: Any) -> bool:
    """Return whether logged blocks or rows leave anything out."""
    return any(isinstance(part, str) or is_shortened(_table_rows(part)) for part in parts or ())


def text_changes(
    session: Session, document_id: int, uid: str, read: Callable[[int, str | None], Any] | None = None
) -> Iterator[tuple[int, Any, Any]]:
    """Yield the id of each change to a chapter's blocks, with their full old and new values, the latest first.

    `read` receives the id of a log entry and one of its stored values, and returns the parsed value.
    """
    parse = read or (lambda _entry_id, stored: orjson.loads(stored or "null"))
    body = session.scalar(select(ContentObject.body).filter_by(document_id=document_id, uid=uid))
    blocks = orjson.loads(body or "{}").get("blocks")
    log = ContentChange
    query = select(log.id, log.field, log.old, log.new).filter_by(document_id=document_id, uid=uid)
    page = query = query.where(log.field.in_(("", "blocks"))).order_by(log.id.desc()).limit(_PAGE_SIZE)
    while rows := session.execute(page).all():
        for entry_id, field, stored_old, stored_new in rows:
            old = parse(entry_id, stored_old)
            if field:
                later_blocks = blocks
                blocks = restore_blocks(old, later_blocks)
                new = restore_blocks(parse(entry_id, stored_new), later_blocks)
                yield entry_id, blocks, new
            elif old and "body" in old:  # the chapter was removed
                blocks = old["body"].get("blocks")
        page = query.where(log.id < rows[-1].id)


def _shorten(parts: Any, others: Any) -> list[Any]:
    """Replace each block or row that is identical in `others` with its id."""
    others_by_id = {other["id"]: other for other in others}
    return [
        part["id"] if part == others_by_id.get(part["id"]) else _convert_table_rows(_shorten, part, others_by_id)
        for part in parts
    ]


def restore_blocks(parts: Any, later: Any) -> list[Any] | None:
    """Replace each id with the block or row that has this id in the later version."""
    if parts is None:
        return None
    later_by_id = {part["id"]: part for part in later or ()}
    restored = (
        later_by_id.get(part) if isinstance(part, str) else _convert_table_rows(restore_blocks, part, later_by_id)
        for part in parts
    )
    return [part for part in restored if part]  # a change saved during this read can name a part that is not known yet


def _convert_table_rows(convert: Callable[[Any, Any], Any], part: Any, counterparts: dict[str, Any]) -> Any:
    if "table" not in part:
        return part
    return part | {
        "table": part["table"] | {"rows": convert(_table_rows(part), _table_rows(counterparts.get(part["id"], {})))}
    }


def _table_rows(part: Any) -> Any:
    return part.get("table", {}).get("rows", ())
