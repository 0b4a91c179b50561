"""Creates, edits and reads drafts, which are sets of process files that are not deployed yet.

A draft's revision number grows with every change. Callers pass the revision that they last saw, so that concurrent
edits are detected. `proposals.py` handles approval and deployment.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Final

from sqlalchemy import select

from saanphaen.engine.bpmn.hardened_xml import parse
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.recent_files import read_cached
from saanphaen.engine.bpmn.rules import UnreadableXml
from saanphaen.engine.bpmn.vocabulary import PROCESS
from saanphaen.engine.decisions import Outcome, decide, read_decisions
from saanphaen.engine.drafts.migration_preview import DraftMigration
from saanphaen.engine.drafts.rows import EDITED, KEEPS_SCHEDULED, Changes, DraftRows, to_draft
from saanphaen.engine.drafts.undo import DraftUndo
from saanphaen.engine.drafts.updates import UPDATE_SOURCE_EVENT, load_update_source
from saanphaen.engine.errors import ExpressionError, InvalidArgument, LimitExceeded, StateConflict
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.execution.working_days import working_day_functions
from saanphaen.engine.feel import FeelError
from saanphaen.engine.problems import Problem
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.services.bundles import Bundle, build_bundle
from saanphaen.engine.services.deployments import Deployments
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.states import DraftState
from saanphaen.engine.store import DraftEventRow, DraftRow
from saanphaen.engine.validation import executable_processes, forms_inside, is_decision, is_resource
from saanphaen.engine.views import Approval, Draft, DraftEvent

_DRAFT: Final = DraftRow.__table__.c
_EVENT: Final = DraftEventRow.__table__.c
MAX_FILES: Final = 200
MAX_TITLE_LENGTH: Final = 200
# "approved_alone" records that the only administrator approved their own draft.
_APPROVAL_EVENT_KINDS: Final = ("approved", "approved_alone")


class Drafts:
    """Create, edit and read drafts, which are sets of process files that are not deployed yet."""

    def __init__(self, tx: Transaction, deployments: Deployments) -> None:
        self._tx = tx
        self._deployments = deployments
        self._rows = DraftRows(tx)
        self._undo_history = DraftUndo(tx)

    def get(self, draft_id: int) -> Draft:
        """Return the draft with this ID.

        Raises:
            DraftNotFound: The draft does not exist.
        """
        return to_draft(self._rows.read(draft_id))

    def files(self, draft_id: int) -> dict[str, bytes]:
        """Return the content of a draft's files by file name.

        Raises:
            DraftNotFound: The draft does not exist.
        """
        self._rows.read(draft_id)
        return self._rows.files(draft_id)

    def find(
        self,
        *,
        states: Collection[DraftState] = (),
        process_id: str | None = None,
        limit: int = 100,
        after: int | None = None,
    ) -> list[Draft]:
        """List drafts, newest first. `after` is the last ID of the previous page."""
        statement = select(DraftRow.__table__).order_by(_DRAFT.id.desc()).limit(bounded_page_size(self._tx, limit))
        if process_id is not None:
            statement = statement.where(_DRAFT.process_id == process_id)
        if states:
            statement = statement.where(_DRAFT.state.in_([str(state) for state in states]))
        if after is not None:
            statement = statement.where(_DRAFT.id < after)
        return [to_draft(row) for row in self._tx.connection.execute(statement)]

    def events(self, draft_id: int) -> list[DraftEvent]:
        """Return the history of a draft, oldest entry first."""
        is_visible = _EVENT.kind.not_in((EDITED, KEEPS_SCHEDULED, UPDATE_SOURCE_EVENT))
        statement = select(DraftEventRow.__table__).where(_EVENT.draft_id == draft_id, is_visible).order_by(_EVENT.id)
        return [
            DraftEvent(row.at, row.kind, row.actor, row.capacity, row.revision, row.note)
            for row in self._tx.connection.execute(statement)
        ]

    def offered_release(self, draft_id: int) -> Mapping[str, bytes] | None:
        """Return the unmerged files from which `Proposals.offer_update` made a draft, or None for any other draft."""
        source = load_update_source(self._tx, draft_id)
        return source.release if source else None

    def authors(self, draft_id: int) -> frozenset[str]:
        """Return the people who edited or proposed a draft, and who therefore cannot approve it."""
        return self._rows.authors(self._rows.read(draft_id))

    def editors(self, draft_id: int) -> frozenset[str]:
        """Return the people who edited a draft. Creating it from a deployed version does not count as editing."""
        return self._rows.editors(draft_id)

    def problems(self, draft_id: int) -> list[Problem]:
        """Validate a draft with the rules used at approval, and return all errors and warnings."""
        return self._deployments.check_proposed(self.files(draft_id))

    def bundles(self, draft_id: int, *, instead: Mapping[str, bytes] | None = None) -> list[Bundle]:
        """Return the processes that a draft would deploy, omitting unreadable diagrams.

        Files in `instead` replace the draft's files of the same name for this call.
        """
        files = {**self._rows.files(draft_id), **(instead or {})}
        bundles: list[Bundle] = []
        for name in diagrams_of(files):
            try:
                definitions = read_cached(files[name], name, self._limits())
            except UnreadableXml:
                continue
            all_files = {**files, **forms_inside([definitions])}
            bundles += [build_bundle(name, process, all_files) for process in executable_processes(definitions)]
        return bundles

    def migrations(self, draft_id: int) -> list[DraftMigration]:
        """Return, for each process in a draft, an object that previews migrating running instances to it."""
        bundles = self.bundles(draft_id)
        return [DraftMigration(self._tx, bundle, bundles) for bundle in bundles]

    def decide(self, draft_id: int, decision_id: str, variables: Mapping[str, object]) -> Outcome | None:
        """Evaluate a DMN decision in a draft. Return None if the decision is missing or unreadable.

        Raises:
            ExpressionError: An expression exceeds a limit, or an `assert` fails.
        """
        tx = self._tx
        tables = {name: content for name, content in self._rows.files(draft_id).items() if is_decision(name)}
        files = read_decisions(tables, self._limits()).files.values()
        element = next((decision for file in files if (decision := file.decidable(decision_id))), None)
        if element is None:
            return None
        host_functions = working_day_functions(tx.ports, lambda: tx.session)
        try:
            return decide(element, files, variables, now=tx.now, zone=tx.config.zone, functions=host_functions)
        except FeelError as error:
            raise ExpressionError(f"Expected a decision within the limits, but {decision_id!r}: {error}") from error

    def called(self, draft_id: int) -> list[dict[str, bytes]]:
        """Return the files of the deployed processes that a draft calls, with dependencies first."""
        return self._deployments.called_from([bundle.process for bundle in self.bundles(draft_id)])

    def approvals(self, deployment_ids: Collection[int]) -> dict[int, Approval]:
        """Return the draft and approver by deployment ID. Deployments made without a draft are omitted."""
        statement = (
            select(_DRAFT.deployment_id, _DRAFT.id, _EVENT.actor, _EVENT.kind)
            .join(DraftEventRow.__table__, _EVENT.draft_id == _DRAFT.id)
            .where(_DRAFT.deployment_id.in_(deployment_ids), _EVENT.kind.in_(_APPROVAL_EVENT_KINDS))
            .order_by(_EVENT.id)  # the last one wins, as an approval can be withdrawn before it takes effect
        )
        return {
            row.deployment_id: Approval(row.id, row.actor, row.kind == "approved_alone")
            for row in self._tx.connection.execute(statement)
        }

    def create(
        self,
        files: Mapping[str, bytes],
        *,
        title: str | None = None,
        base_id: int | None = None,
        authors: Collection[str] | None = None,
    ) -> Draft:
        """Create a draft from files. The title defaults to the process name, and the author to the actor.

        Raises:
            InvalidArgument: The files include no diagram or decision, or the title is empty or too long.
            LimitExceeded: There are too many files, or a file is too large.
            NotAuthorized: The actor lacks permission.
        """
        tx = self._tx
        check_permission(tx, "draft")
        self._check_files(files)
        process_id, name = self._process_of(files)
        draft_id = self._rows.add(
            title=_clean_title(
                title if title is not None else (name.strip() or process_id or next(iter(files)))[:MAX_TITLE_LENGTH]
            ),
            process_id=process_id,
            base_id=base_id,
            revision=1,
            state=str(DraftState.EDITING),
            created_at=tx.now,
            created_by=tx.actor.id,
            changed_at=tx.now,
            changed_by=tx.actor.id,
            note="",
        )
        self._rows.put_files(draft_id, files, 1)
        self._rows.record_editors(draft_id, 1, [tx.actor.id] if authors is None else authors)
        self._rows.record_event(draft_id, "created", 1)
        return self.get(draft_id)

    def begin_from(self, definition_id: int, *, title: str) -> Draft:
        """Create a draft from the files of a deployed version, adding a layout if the diagram has none.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        definition = self._deployments.get(definition_id)
        files = {**self._deployments.files(definition_id), definition.file: self._deployments.drawing(definition_id)}
        return self.create(files, title=title, base_id=definition_id, authors=())

    def save(
        self,
        draft_id: int,
        changes: Changes,
        *,
        revision: int,
        title: str | None = None,
        undoable: bool = False,
        goes_on: bool = False,
    ) -> Draft:
        """Save changed files in a draft and return the updated draft.

        Args:
            draft_id: The ID of the draft.
            changes: The new content by file name. None deletes a file.
            revision: The revision that the changes are based on.
            title: A new title for the draft.
            undoable: Whether `undo` can revert this change.
            goes_on: Whether to combine this and the previous change to the same files into one undo step.

        Raises:
            DraftChanged: Someone has saved one of these files since `revision`.
            DraftNotEditable: The draft is not in the editing state.
        """
        check_permission(self._tx, "draft")
        row = self._rows.lock_unchanged(draft_id, revision, DraftState.EDITING, files=changes)
        before = self._rows.files(draft_id)
        files = {name: content for name, content in {**before, **changes}.items() if content is not None}
        self._check_files(files)
        if undoable and not (goes_on and self._undo_history.extend_latest(draft_id, changes, before, files)):
            self._undo_history.record_step(
                draft_id, row.revision + 1, {name: before.get(name) for name in changes}, files
            )
        self._rows.put_files(draft_id, changes, row.revision + 1)
        edit = {"changed_at": self._tx.now, "changed_by": self._tx.actor.id}
        self._rows.change(
            row,
            title=_clean_title(title) if title is not None else row.title,
            process_id=self._process_of(files)[0] or row.process_id,
            **(edit if files != before else {}),  # saving unchanged files does not count as an edit
        )
        return self.get(draft_id)

    def is_edited_since(self, draft_id: int, revision: int) -> bool:
        """Return whether any file has been saved since `revision`. A state change such as proposing does not count."""
        return not self._rows.are_unchanged_since(draft_id, None, revision)

    def can_undo(self, draft_id: int) -> bool:
        """Return whether the latest change to a draft can be undone."""
        return self._undo_history.latest(draft_id, self._rows.files(draft_id)) is not None

    def undo(self, draft_id: int, *, revision: int) -> Draft:
        """Revert the latest undoable change to a draft's files.

        Raises:
            DraftChanged: Someone has saved the draft since `revision`.
            DraftNotEditable: The draft is not in the editing state.
            StateConflict: There is no undoable change, or another kind of change came after it.
        """
        check_permission(self._tx, "draft")
        row = self._rows.lock_unchanged(draft_id, revision, DraftState.EDITING)
        latest_change = self._undo_history.latest(draft_id, self._rows.files(draft_id))
        if latest_change is None:
            raise StateConflict("Expected a change that can be undone, but there is none, or others came after it.")
        undone_revision, before = latest_change
        self._rows.put_files(draft_id, before, row.revision + 1)
        self._undo_history.forget(draft_id, undone_revision)
        process_id = self._process_of(self._rows.files(draft_id))[0] or row.process_id
        self._rows.change(row, process_id=process_id, changed_at=self._tx.now, changed_by=self._tx.actor.id)
        return self.get(draft_id)

    def remark(self, draft_id: int, kind: str, note: str) -> None:
        """Add an application-defined entry to the history of a draft."""
        check_permission(self._tx, "draft")
        self._rows.record_event(draft_id, kind, self._rows.read(draft_id).revision, note)

    def discard(self, draft_id: int, *, revision: int) -> Draft:
        """Mark a draft as discarded. `restore` reverses this."""
        return self._rows.change_state(draft_id, revision, DraftState.DISCARDED, "discarded")

    def restore(self, draft_id: int, *, revision: int) -> Draft:
        """Return a discarded draft to editing."""
        return self._rows.change_state(
            draft_id, revision, DraftState.EDITING, "restored", only_from=DraftState.DISCARDED
        )

    def _check_files(self, files: Mapping[str, bytes]) -> None:
        max_bytes = self._tx.config.max_file_bytes
        if len(files) > MAX_FILES:
            raise LimitExceeded(f"Expected at most {MAX_FILES} files, but there are {len(files)}.")
        if too_large := [name for name, content in files.items() if len(content) > max_bytes]:
            raise LimitExceeded(f"Expected files of at most {max_bytes} bytes, but {too_large[0]!r} is larger.")
        if not diagrams_of(files) and not any(is_decision(name) for name in files):
            raise InvalidArgument("Expected a diagram or decisions among the files, but there are none.", field="files")

    def _process_of(self, files: Mapping[str, bytes]) -> tuple[str, str]:
        """Return the ID and name of the first process, preferring an executable one, without validating it."""
        limits = self._limits()
        for name in diagrams_of(files):
            try:
                root = parse(files[name], name, limits)
            except UnreadableXml:
                continue
            processes = root.findall(PROCESS)
            executable = [process for process in processes if process.get("isExecutable") == "true"]
            if processes:
                first = (executable or processes)[0]
                return first.get("id") or "", first.get("name") or ""
        return "", ""

    def _limits(self) -> Limits:
        config = self._tx.config
        return Limits(max_bytes=config.max_file_bytes, max_elements=config.max_elements, max_depth=config.max_depth)


def diagrams_of(files: Mapping[str, bytes]) -> Sequence[str]:
    """Return the names of the files that are diagrams."""
    return [name for name in sorted(files) if not is_resource(name)]


def _clean_title(text: str) -> str:
    title = " ".join(text.split())
    if not title or len(title) > MAX_TITLE_LENGTH:
        raise InvalidArgument(
            f"Expected a title of 1 to {MAX_TITLE_LENGTH} characters, but got {len(title)}.", field="title"
        )
    return title
