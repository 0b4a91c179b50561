"""Previews and applies an uploaded file of survey replies.

A column's "use" says which question, or the district or sector, it is imported as. Replies of `invited`
stakeholders are counted separately from those of the public.
"""

from __future__ import annotations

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
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.surveys.commands import create_survey, lock_survey, set_questions
from saanphaen.workflows.participation.surveys.errors import ColumnUndecided, ImportedMeanwhile, RepeatsUndecided
from saanphaen.workflows.participation.surveys.imports.mapping import (
    DISTRICT,
    SECTOR,
    UNDECIDED,
    ColumnUse,
    convert_replies,
    needs_other_options,
    require_distinct,
    suggest_uses,
    use_as,
    with_reworded_questions,
    with_undecided_columns,
)
from saanphaen.workflows.participation.surveys.imports.repeats import compare, stored_keys_of, survey_with_rows
from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply
from saanphaen.workflows.participation.surveys.queries import get_survey
from saanphaen.workflows.participation.surveys.replies import store_replies

_SAMPLE: Final = 200


@dataclass(frozen=True, slots=True)
class ReplyRecord:
    """A summary of an import, for its result page and for undoing it."""

    survey_id: int
    created: bool
    added: int


class ReplyImportPreview:
    """The replies in a stored file, compared with those that the survey has."""

    def __init__(self, session: Session, stored: StoredImport) -> None:
        survey_id = options_of(stored)["survey"]
        self.file = build(parse(stored.content), ReplyFile)
        self.survey = get_survey(session, survey_id) if survey_id else None
        self.uses = build(draft_of(stored)["uses"], list[ColumnUse])
        questions = self.survey.questions if self.survey else []
        first_key = self.survey.next_key if self.survey else 1
        self.converted = convert_replies(self.file, stored.scope, questions, self.uses, first_key=first_key)
        self.comparison = compare(session, self.survey, self.file, self.converted.replies)

    @property
    def known_count(self) -> int:
        """The number of replies that repeat or edit imported ones."""
        return len(self.converted.replies) - len(self.comparison.new)


def read_file(session: Session, content: bytes, unit: str, survey: Survey | None) -> ParsedFile:
    """Read an upload. If no survey is given, it goes to the survey that has its earlier rows, or else to a new one."""
    file = read_replies(content)
    survey = survey or survey_with_rows(session, unit, file)
    earlier = select(SurveyReply.invited).where(SurveyReply.key.in_(file.keys[:_SAMPLE])).limit(1)
    draft = {
        "uses": _repeated_uses(session, file, survey) if survey else suggest_uses(file, unit, []),
        "invited": bool(survey and session.scalar(earlier.filter_by(survey_id=survey.id))),
    }
    return ParsedFile(dump(file), options={"survey": survey and survey.id, "draft": draft}, rows=len(file.keys))


def save_choices(
    session: Session, stored: StoredImport, uses: Sequence[ColumnUse], *, title: str, invited: bool
) -> None:
    """Store the user's choices on a preview. A column with another target gets the options that suit it."""
    require_distinct(uses)
    uses = list(uses)
    pairs = zip(build(draft_of(stored)["uses"], list[ColumnUse]), uses, strict=True)
    if retargeted := [index for index, pair in enumerate(pairs) if needs_other_options(*pair)]:
        file = build(parse(stored.content), ReplyFile)
        survey_id = options_of(stored)["survey"]
        questions = get_survey(session, survey_id).questions if survey_id else []
        for index in retargeted:
            uses[index] = use_as(uses[index].target, file, index, questions)
    update_draft(stored, uses=uses, title=title, invited=invited)


def apply_replies(
    uow: UnitOfWork, stored: StoredImport, *, revision: int | None = None, with_known: bool | None = None
) -> ReplyRecord:
    """Import the new replies. `with_known` says whether the rows that look like earlier ones are added too.

    Raises:
        ColumnUndecided: The user has not said whether a column is a new question or a reworded one.
        RepeatsUndecided: `with_known` is None, and the file may either correct an import or hold other replies.
        ImportedMeanwhile: The file was to create a survey, but another import has since created one with its rows.
    """
    if survey_id := options_of(stored)["survey"]:
        lock_survey(uow, survey_id, revision)
    else:
        uow.session.get_one(Unit, stored.scope, with_for_update={"key_share": True})
    preview = ReplyImportPreview(uow.session, stored)
    comparison = preview.comparison
    if preview.survey is None and survey_with_rows(uow.session, stored.scope, preview.file):
        raise ImportedMeanwhile
    if any(use.target == UNDECIDED for use in preview.uses):
        raise ColumnUndecided
    if comparison.is_ambiguous and with_known is None:
        raise RepeatsUndecided
    draft = draft_of(stored)
    questions = preview.converted.questions
    replies = comparison.new
    if with_known:
        added_keys = {reply.key for reply in (*comparison.new, *comparison.doubtful)}
        replies = [
            replace(reply, key=f"{reply.key}.{stored.id}") if reply.key in comparison.stored_keys else reply
            for reply in preview.converted.replies
            if reply.key in added_keys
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
    uses = [
        use if use.target.isdecimal() else replace(use, target=targets.get(column.heading, use.target))
        for column, use in pairs
    ]
    if file.has_timestamps:
        stored_keys = stored_keys_of(session, survey)
        uses = with_reworded_questions(file, uses, survey.questions, [key in stored_keys for key in file.keys])
    return with_undecided_columns(uses, survey.questions)
