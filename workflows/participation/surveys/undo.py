"""Undoes an import of survey replies."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import ClassVar

from sqlalchemy import select
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import Dependency, NothingToUndo
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, text
from saanphaen.workflows.organization.approvals.undo import UndoImport, load_undo_record, undo_label_cell
from saanphaen.workflows.participation.stakeholders.permissions import access_of
from saanphaen.workflows.participation.surveys.commands import delete_survey, has_replies, lock_survey
from saanphaen.workflows.participation.surveys.imports.applying import ReplyRecord
from saanphaen.workflows.participation.surveys.models import SurveyReply
from saanphaen.workflows.participation.surveys.replies import delete_replies


@dataclass(frozen=True, slots=True)
class UndoSurveyImport(UndoImport):
    """Delete the imported replies, and a survey that the import created and that nothing else has used."""

    kind: ClassVar[str] = "undo_survey_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.SURVEY,)

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        access_of(uow).require_write(stored.scope)
        if (record := load_undo_record(stored, ReplyRecord)).added:
            lock_survey(uow, record.survey_id)

    @override
    def dependencies(self, _uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        if not load_undo_record(stored, ReplyRecord).added:
            raise NothingToUndo
        return []

    @override
    def written_items(self, uow: UnitOfWork, stored: StoredImport, /) -> dict[str, str]:
        survey_id = load_undo_record(stored, ReplyRecord).survey_id
        keys = uow.session.scalars(select(SurveyReply.key).filter_by(survey_id=survey_id, import_id=stored.id))
        return {f"{survey_id}/{key}": stored.name for key in keys}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        return [
            ApprovalDifference(
                (text(self.load_import(uow).name),), undo_label_cell("added"), undo_label_cell("replies_deleted")
            )
        ]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        """Delete the import's replies. Questions that it added to an existing survey stay."""
        record = load_undo_record(stored, ReplyRecord)
        survey = lock_survey(uow, record.survey_id)
        delete_replies(uow, (SurveyReply.survey_id == survey.id) & (SurveyReply.import_id == stored.id))
        if record.created and survey.closes_at is None and not has_replies(uow, survey):
            delete_survey(uow, survey.id)
