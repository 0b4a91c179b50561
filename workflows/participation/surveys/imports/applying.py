"""Previews and applies an uploaded file of survey replies.

A column's "use" says which question, or the district or sector, it is imported as. A row's key is a hash of its
timestamp, a colon and a hash of its content, which is how imported and edited rows are recognised. Replies of `invited`
stakeholders are counted separately from those of the public.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.drafts import draft_of, update_draft
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.kinds.participation.survey_replies.reader import ReplyFile, read_replies
from saanphaen.workflows.imports.store import ParsedFile, mark_applied, options_of
from saanphaen.workflows.participation.surveys.commands import create_survey, lock_survey, set_questions
from saanphaen.workflows.participation.surveys.imports.mapping import (
    DISTRICT,
    SECTOR,
    ColumnUse,
    convert_replies,
    require_distinct,
    suggest_uses,
)
from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply
from saanphaen.workflows.participation.surveys.queries import get_survey, surveys_of
from saanphaen.workflows.participation.surveys.replies import NewReply, store_replies

_SAMPLE: Final = 200


@dataclass(frozen=True, slots=True)
class ReplyRecord:
    """A summary of an import, for its result page and for undoing it."""

    survey_id: int
    created: bool
    added: int


class ReplyImportPreview:
    """The replies in a stored file, divided into new, edited and already imported ones.

    An unknown row counts as edited if a stored reply with its timestamp is missing from the file, and otherwise as new.
    """

    def __init__(self, session: Session, stored: StoredImport) -> None:
        survey_id = options_of(stored)["survey"]
        self.file = build(parse(stored.content), ReplyFile)
        self.survey = get_survey(session, survey_id) if survey_id else None
        self.uses = build(draft_of(stored)["uses"], list[ColumnUse])
        questions = self.survey.questions if self.survey else []
        first_key = self.survey.next_key if self.survey else 1
        self.converted = convert_replies(self.file, stored.scope, questions, self.uses, first_key=first_key)
        known_keys = set(session.scalars(select(SurveyReply.key).filter_by(survey_id=survey_id)))
        missing = Counter(key.rpartition(":")[0] for key in known_keys.difference(self.file.keys))
        self.new: list[NewReply] = []
        # These share a timestamp with an imported row that the file now lacks.
        self.edited: list[NewReply] = []
        for reply in self.converted.replies:
            if reply.key not in known_keys:
                minute = reply.key.rpartition(":")[0]
                (self.edited if minute and missing[minute] > 0 else self.new).append(reply)
                missing[minute] -= 1
        self.known_count = len(self.converted.replies) - len(self.new)


def read_file(session: Session, content: bytes, unit: str, survey: Survey | None) -> ParsedFile:
    """Read an upload.

    If no survey is given, the import goes to the survey that already has some of its timestamped rows, or else to a new
    survey.
    """
    file = read_replies(content)
    if survey is None and file.has_timestamps:
        sample = file.keys[:_SAMPLE] + file.keys[-_SAMPLE:]
        survey = session.scalar(surveys_of(unit).join(SurveyReply).where(SurveyReply.key.in_(sample)).limit(1))
    earlier = select(SurveyReply.invited).where(SurveyReply.key.in_(file.keys[:_SAMPLE])).limit(1)
    draft = {
        "uses": _repeated_uses(session, file, survey) if survey else suggest_uses(file, unit, []),
        "invited": bool(survey and session.scalar(earlier.filter_by(survey_id=survey.id))),
    }
    return ParsedFile(dump(file), options={"survey": survey and survey.id, "draft": draft}, rows=len(file.keys))


def save_choices(stored: StoredImport, uses: Sequence[ColumnUse], *, title: str, invited: bool) -> None:
    """Store the user's choices on a preview."""
    require_distinct(uses)
    update_draft(stored, uses=uses, title=title, invited=invited)


def apply_replies(
    uow: UnitOfWork, stored: StoredImport, *, revision: int | None = None, with_known: bool = False
) -> ReplyRecord:
    """Import the new replies. `with_known` also adds rows that only look like earlier ones."""
    if survey_id := options_of(stored)["survey"]:
        lock_survey(uow, survey_id, revision)
    preview = ReplyImportPreview(uow.session, stored)
    draft = draft_of(stored)
    questions = preview.converted.questions
    replies = preview.new
    if with_known and preview.file.has_timestamps:
        replies += preview.edited
    elif with_known:
        new_keys = {reply.key for reply in replies}
        replies = [
            reply if reply.key in new_keys else replace(reply, key=f"{reply.key}.{stored.id}")
            for reply in preview.converted.replies
        ]
    survey = preview.survey or create_survey(uow, stored.scope, draft.get("title", ""), questions)
    if replies:
        set_questions(survey, questions)
    store_replies(uow, survey, replies, invited=draft["invited"], import_id=stored.id)
    record = ReplyRecord(survey.id, preview.survey is None, len(replies))
    pairs = zip(preview.file.columns, preview.uses, strict=True)
    targets = {column.heading: use.target for column, use in pairs if use.target in ("", DISTRICT, SECTOR)}
    stored.undo = dump(record)
    stored.options = dump({"targets": targets})
    outcome = {"survey": survey.id, "added": len(replies), "invited": draft["invited"]}
    outcome["other_sheets"] = preview.file.other_sheets
    keys = (f"{survey.id}/{reply.key}" for reply in (replies if with_known else preview.converted.replies))
    mark_applied(stored, outcome=outcome, rejected="", now=uow.now, item_keys=keys)
    return record


def _repeated_uses(session: Session, file: ReplyFile, survey: Survey) -> list[ColumnUse]:
    """Suggest uses, keeping the skipped, district and sector columns of the survey's stored imports."""
    query = select(StoredImport.options).where(
        StoredImport.id.in_(select(SurveyReply.import_id).filter_by(survey_id=survey.id))
    )
    targets: dict[str, str] = {}
    for options in session.scalars(query.order_by(StoredImport.id)):
        targets |= parse(options)["targets"]
    pairs = zip(file.columns, suggest_uses(file, survey.unit, survey.questions), strict=True)
    return [
        use if use.target.isdecimal() else replace(use, target=targets.get(column.heading, use.target))
        for column, use in pairs
    ]
