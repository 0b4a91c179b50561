"""Keeps the ticks and answers of a list's preview across its pages and across corrections."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Any

from web.projects.import_page import Review
from web.projects.import_store import dump_list, load_list
from workflows.content.imports.lines import OF_PEOPLE, Doubt, State
from workflows.imports.drafts import draft_of, record_keys, update_draft, with_draft
from workflows.imports.models import StoredImport
from workflows.imports.store import Parsed
from workflows.lists.findings import Place


def save_ticks(stored: StoredImport, review: Review, **ticked: Collection[Place]) -> None:
    """Store the rows to `skip` and to `override`."""
    boxes = _boxes(review)
    update_draft(stored, **{name: [key for at, key in boxes[name].items() if at in ticked[name]] for name in ticked})


def saved_ticks(stored: StoredImport, review: Review) -> Mapping[str, list[str]]:
    """Return the form values of the ticked boxes, by field name."""
    ticks = {}
    for name, boxes in _boxes(review).items():
        saved = set(draft_of(stored).get(name, ()))
        ticks[name] = [review.number(line) for line in review.lines() if boxes.get(line.at) in saved]
    return ticks


def with_answers(parsed: Parsed, previous: StoredImport) -> Parsed:
    """Apply the confirmed names and the answers about namesakes to a new reading of the same file."""
    draft: dict[str, Any] = {"confirmed": [], "same": {}} | draft_of(previous)
    if previous.content:
        before = load_list(previous.content)
        lines = zip(record_keys(line.at for line in before.lines), before.lines, strict=True)
        draft["same"] |= {key: line.same_as for key, line in lines if line.same_as is not None}
        draft["confirmed"] = sorted(before.confirmed)
    if parsed.content and (draft["same"] or draft["confirmed"]):
        listed = load_list(parsed.content)
        lines = zip(record_keys(line.at for line in listed.lines), listed.lines, strict=True)
        answered = [replace(line, same_as=draft["same"].get(key)) for key, line in lines]
        parsed = replace(parsed, content=dump_list(replace(listed, lines=answered, confirmed=draft["confirmed"])))
    return with_draft(parsed, draft)


def _boxes(review: Review) -> Mapping[str, Mapping[Place, str]]:
    """Return a key for each box. Consent to overwrite covers only the edits that the user saw."""
    skip, override, lines = {}, {}, review.lines()
    for key, line in zip(record_keys(line.at for line in lines), lines, strict=True):
        if line.state in (State.CHANGED, State.REMOVED):
            skip[line.at] = key
        if line.state is State.CONFLICT or review.is_edited(line):
            edits = [(cell.field, cell.old) for cell in line.cells if cell.doubt in (*OF_PEOPLE, Doubt.CONFLICT)]
            override[line.at] = hashlib.sha256(ascii((key, line.uid, edits)).encode()).hexdigest()[:16]
    return {"skip": skip, "override": override}
