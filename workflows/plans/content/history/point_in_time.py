"""Reconstructs a plan's editable content at an earlier time by reading its change log backwards."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from typing import Any, cast

import orjson
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.models import ContentChange, ContentObject
from saanphaen.workflows.plans.content.objects.codec import dumps
from saanphaen.workflows.plans.content.objects.rows import STORED_ROWS_QUERY, StoredRow, in_plan_order, load_plan_frame
from saanphaen.workflows.plans.content.storage.change_log import Log
from saanphaen.workflows.plans.content.storage.sealing import draft_file
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction
from saanphaen.workflows.plans.models import Document


def content_file_at(session: Session, document: Document, moment: dt.datetime) -> bytes:
    """Return the working copy at a given time, in the JSON format of a submitted edition.

    The writers' answers to the findings of automatic checks are not rewound.
    """
    frame = load_plan_frame(session, document)
    connection = session.connection()
    copy = _RewindableCopy(
        in_plan_order(map(StoredRow._make, connection.execute(STORED_ROWS_QUERY, {"plan": document.id})))
    )
    for entry in Log(session, document.id).latest(ContentChange.at > moment, ContentChange.field != "answers"):
        copy.undo_entry(entry.uid, entry.act, entry.field, entry.old)
    return draft_file(session, frame, cast("list[ContentObject]", copy.rows()), moment)


class _RewindableCopy:
    """The rows of a working copy in memory, on which log entries are undone one by one."""

    def __init__(self, rows: list[StoredRow]) -> None:
        self._rows = {row.uid: row for row in rows}
        self._children_by_parent: defaultdict[str | None, list[str]] = defaultdict(list)
        for row in rows:
            self._children_by_parent[row.parent].append(row.uid)

    def undo_entry(self, uid: str, action: ChangeAction, field: str, old: Any) -> None:
        row = self._rows.get(uid)
        if action is ChangeAction.REMOVED:
            origin = dumps(old["derived_from"]) if old["derived_from"] else None
            self._rows[uid] = StoredRow(uid, old["kind"], old["parent"], 0, dumps(old["body"]), origin, 0, unseen=False)
            self._place(uid, old)
        elif row is not None and action is ChangeAction.ADDED:
            self._children_by_parent[self._rows.pop(uid).parent].remove(uid)
        elif row is not None and action is ChangeAction.CHANGED:
            fields = orjson.loads(row.body) | {field: old}
            self._rows[uid] = row._replace(
                body=dumps({name: value for name, value in fields.items() if value is not None})
            )
        elif row is not None and action is ChangeAction.MOVED:
            self._children_by_parent[row.parent].remove(uid)
            self._place(uid, old)
            self._rows[uid] = row._replace(parent=old["parent"])

    def _place(self, uid: str, old: Any) -> None:
        """Put an object back in its logged place. `before` in the log is the ID of its next sibling."""
        siblings = self._children_by_parent[old["parent"]]
        if "before" not in old:  # removed with its parent; such entries are read from last to first
            siblings.insert(0, uid)
        else:
            siblings.insert(siblings.index(old["before"]) if old["before"] in siblings else len(siblings), uid)

    def rows(self) -> list[StoredRow]:
        positions = {
            (parent, uid): position
            for parent, uids in self._children_by_parent.items()
            for position, uid in enumerate(uids)
        }
        return in_plan_order(row._replace(position=positions[row.parent, row.uid]) for row in self._rows.values())
