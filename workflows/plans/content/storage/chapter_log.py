"""Keeps the log of a chapter with tables small: an unchanged block or row is logged as its id alone.

A reader restores the full text by going back from the present one.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any, Final

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.plans.content.models import ContentChange, ContentObject

_PAGE: Final = 100


def shortened(old: Any, new: Any) -> tuple[Any, Any]:
    """Return the JSON values of a chapter's blocks before and after a change, as the log stores them."""
    if not old or not any("table" in block for block in new or ()):
        return old, new
    return _shorten(old, new), _shorten(new, old)


def is_shortened(parts: Any) -> bool:
    """Return whether logged blocks or rows leave anything out."""
    return any(isinstance(one, str) or is_shortened(_rows(one)) for one in parts or ())


def text_changes(
    session: Session, document_id: int, uid: str, read: Callable[[int, str | None], Any] | None = None
) -> Iterator[tuple[int, Any, Any]]:
    """Yield the id of each change to a chapter's blocks, with their full old and new values, the latest first.

    `read` parses a stored value of the log entry with an id.
    """
    parse = read or (lambda _line, stored: orjson.loads(stored or "null"))
    body = session.scalar(select(ContentObject.body).filter_by(document_id=document_id, uid=uid))
    blocks, log = orjson.loads(body or "{}").get("blocks"), ContentChange
    wanted = select(log.id, log.field, log.old, log.new).filter_by(document_id=document_id, uid=uid)
    page = wanted = wanted.where(log.field.in_(("", "blocks"))).order_by(log.id.desc()).limit(_PAGE)
    while rows := session.execute(page).all():
        for line, field, stored_old, stored_new in rows:
            old = parse(line, stored_old)
            if field:
                blocks, new = _restore(old, blocks), _restore(parse(line, stored_new), blocks)
                yield line, blocks, new
            elif old and "body" in old:  # the chapter was removed
                blocks = old["body"].get("blocks")
        page = wanted.where(log.id < rows[-1].id)


def _shorten(parts: Any, others: Any) -> list[Any]:
    known = {one["id"]: one for one in others}
    return [one["id"] if one == known.get(one["id"]) else _in_rows(_shorten, one, known) for one in parts]


def _restore(parts: Any, later: Any) -> list[Any] | None:
    if parts is None:
        return None
    known = {one["id"]: one for one in later or ()}
    restored = (known.get(one) if isinstance(one, str) else _in_rows(_restore, one, known) for one in parts)
    return [one for one in restored if one]  # a change saved during this read can name a part that is not known yet


def _in_rows(convert: Callable[[Any, Any], Any], part: Any, known: dict[str, Any]) -> Any:
    if "table" not in part:
        return part
    return part | {"table": part["table"] | {"rows": convert(_rows(part), _rows(known.get(part["id"], {})))}}


def _rows(part: Any) -> Any:
    return part.get("table", {}).get("rows", ())
