"""Deploys a draft after a second person approves it, either immediately or at its effective time.

A draft is an editable copy of a process, and a proposal is a draft that awaits approval. A draft is "overtaken" if
another version was deployed after it was created. "Grounds" are the proposer's justification for a validation problem
that the application accepts only with a reason. The approver must confirm each such problem.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable, Collection, Mapping
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import select

from saanphaen.engine.drafts.catching_up import DraftMerger
from saanphaen.engine.drafts.rows import ADOPTED, KEEPS_SCHEDULED, DraftRows, to_draft
from saanphaen.engine.drafts.service import Drafts
from saanphaen.engine.errors import DeploymentRejected, DraftOvertaken, InvalidArgument, StateConflict
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.problems import Problem, Severity
from saanphaen.engine.services.authority import check_permission, check_self_approval
from saanphaen.engine.services.deployments import Deployments
from saanphaen.engine.services.idempotency import Commands
from saanphaen.engine.services.version_lock import lock_versions
from saanphaen.engine.states import DraftState
from saanphaen.engine.store import DraftRow
from saanphaen.engine.views import Draft, Overtaken, ProcessDefinition

if TYPE_CHECKING:
    from sqlalchemy import Row
    from sqlalchemy.orm import Session

_DRAFT: Final = DraftRow.__table__.c
_APPROVED: Final = _DRAFT.state == str(DraftState.APPROVED)
# The kinds of history entry that store the proposer's justification and the approver's confirmation.
GROUNDS_NAMED: Final = "grounds_named"
GROUNDS_CONFIRMED: Final = "grounds_confirmed"
_OVERTAKEN: Final = "overtaken"


class Proposals:
    """Two-person approval of process drafts: one person proposes a draft, and another approves its deployment.

    The `revision` argument is the `Draft.revision` that the actor last saw. It guards against concurrent changes.
    """

    def __init__(self, tx: Transaction, commands: Commands, deployments: Deployments, drafts: Drafts) -> None:
        self._tx = tx
        self._commands = commands
        self._deployments = deployments
        self._drafts = drafts
        self._rows = DraftRows(tx)
        self._merger = DraftMerger(tx, deployments, drafts)

    def propose(
        self,
        draft_id: int,
        *,
        revision: int,
        note: str,
        effective_at: dt.datetime | None = None,
        version_tag: str | None = None,
        grounds: str = "",
    ) -> Draft:
        """Submit a draft for approval. It is read-only until it is withdrawn or returned.

        Args:
            draft_id: The ID of the draft.
            revision: The revision that the actor last saw.
            note: A description of the change and its reason.
            effective_at: When to deploy the approved draft. None deploys it on approval.
            version_tag: A tag by which other diagrams can call the new version.
            grounds: The justification for any warnings listed in `Ports.need_grounds`.

        Raises:
            DeploymentRejected: The files fail validation. The error's `problems` lists the reasons.
            InvalidArgument: The note is empty.
        """
        grounds = self._require_proposable(self._rows.files(draft_id), grounds)
        return self._mark_proposed(
            draft_id, revision, note, effective_at=effective_at, version_tag=version_tag, grounds=grounds
        )

    def submit(
        self,
        files: Mapping[str, bytes],
        *,
        note: str,
        effective_at: dt.datetime | None = None,
        version_tag: str | None = None,
        grounds: str = "",
        idempotency_key: str | None = None,
    ) -> Draft:
        """Create a draft from files and propose it in one step. The other arguments are those of `propose`.

        Raises:
            DeploymentRejected: The files fail validation. The error's `problems` lists the reasons.
            InvalidArgument: The note is empty.
        """

        def execute() -> Draft:
            # Validate first, because creating the draft would reject bad files with a different error.
            justification = self._require_proposable(files, grounds)
            draft = self._drafts.create(files)
            return self._mark_proposed(
                draft.id,
                draft.revision,
                note,
                effective_at=effective_at,
                version_tag=version_tag,
                grounds=justification,
            )

        hashes = {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}
        arguments = {"files": hashes, "note": note, "effective_at": effective_at, "version_tag": version_tag}
        if grounds:
            arguments["grounds"] = grounds
        return self._commands.once(Draft, "submit", arguments, execute, idempotency_key)

    def roll_back(
        self,
        definition_id: int,
        *,
        title: str,
        note: str,
        keep_scheduled: Collection[int] = (),
        idempotency_key: str | None = None,
    ) -> Draft:
        """Propose to redeploy the exact files of an earlier version, and return the new draft.

        When the rollback takes effect, each draft that is `scheduled` for the process returns to editing. Those whose
        IDs are in `keep_scheduled` stay approved instead, and replace the restored version whole at their time.

        Raises:
            StateConflict: The version has the same content as the current version.
            DeploymentRejected: The files fail validation. The error's `problems` lists the reasons.
            InvalidArgument: The note is empty.
        """

        def execute() -> Draft:
            check_permission(self._tx, "roll_back")
            definition = self._deployments.get(definition_id)
            if self._deployments.latest(definition.key).bundle_hash == definition.bundle_hash:
                raise StateConflict(
                    "Expected an earlier version, but this one is in force.", definition_id=definition_id
                )
            files = self._deployments.files(definition_id)
            self._require_justified(self._deployments.check_proposed(files), lambda _name: False)
            draft = self._drafts.create(files, title=title, base_id=definition_id)
            proposal = self._mark_proposed(draft.id, draft.revision, note)
            for scheduled in self.scheduled(definition.key):
                if scheduled.id in keep_scheduled:
                    self._rows.record_event(draft.id, KEEPS_SCHEDULED, proposal.revision, _revision_key(scheduled))
            return proposal

        arguments: dict[str, object] = {"definition": definition_id, "note": note}
        if keep_scheduled:
            arguments["keep_scheduled"] = sorted(keep_scheduled)
        return self._commands.once(Draft, "roll_back", arguments, execute, idempotency_key)

    def scheduled(self, process_id: str) -> list[Draft]:
        """Return the approved drafts of a process that wait for their effective time, earliest first."""
        statement = select(DraftRow.__table__).where(_APPROVED, _DRAFT.process_id == process_id)
        return [
            to_draft(row) for row in self._tx.connection.execute(statement.order_by(_DRAFT.effective_at, _DRAFT.id))
        ]

    def scheduled_after_rollback(self, draft_id: int) -> list[tuple[Draft, bool]]:
        """Return each scheduled draft that a proposed rollback affects, and whether it stays approved."""
        restored = self.goes_back_to(draft_id)
        if restored is None:
            return []
        kept = self._rows.notes_since(draft_id, KEEPS_SCHEDULED, since="proposed")
        return [(draft, _revision_key(draft) in kept) for draft in self.scheduled(restored.key)]

    def goes_back_to(self, draft_id: int) -> ProcessDefinition | None:
        """Return the earlier version that a rollback proposal restores, or None for any other draft."""
        row = self._rows.read(draft_id)
        if row.state != str(DraftState.PROPOSED) or row.base_id is None:
            return None
        base = self._deployments.get(row.base_id)
        if self._deployments.latest(base.key).bundle_hash == base.bundle_hash:
            return None
        return base if self._rows.files(draft_id) == self._deployments.files(base.id) else None

    def grounds(self, draft_id: int) -> str:
        """Return the justification given with the draft's latest proposal, or an empty string if none was needed."""
        return next(iter(self._rows.notes_since(draft_id, GROUNDS_NAMED, since="proposed")), "")

    def overtaken(self, draft_id: int) -> Overtaken | None:
        """Return the version deployed since the draft was created, with a merge preview, or None if there is none."""
        return self._merger.overtaken(draft_id)

    def catch_up(self, draft_id: int, *, revision: int, newer_id: int, keep: str = "", note: str = "") -> Draft:
        """Merge a newer deployed version into a draft. This does not make the actor an author of the draft.

        A proposed draft stays proposed if no choice was needed. Otherwise it returns to editing, as does an approved
        draft.

        Args:
            draft_id: The ID of the draft.
            revision: The revision that the actor last saw.
            newer_id: The definition ID of the current version that the actor saw.
            keep: The side that wins conflicts, `newer` or `own`. `whole` discards all changes of the newer version.
            note: A description of the changes that are discarded.

        Raises:
            DraftChanged: The draft or the current version has changed since the actor saw it.
            InvalidArgument: There are conflicts and `keep` is empty, or a required note is missing.
        """
        return self._merger.catch_up(draft_id, revision=revision, newer_id=newer_id, keep=keep, note=note)

    def offer_update(
        self, definition_id: int, release: Mapping[str, bytes], *, ancestor: Mapping[str, bytes], title: str
    ) -> Draft | None:
        """Create a draft that merges the host's new release of a process into a customised version.

        The draft has no editors. If there are conflicts, it is `overtaken` until somebody chooses with `catch_up`.
        No draft is created if the version already has all changes of the release.

        Args:
            definition_id: The customised version in force.
            release: One diagram and its other files.
            ancestor: The release that the version derives from; empty if that is unknown.
            title: The title of the draft.

        Raises:
            InvalidArgument: The release does not have exactly one diagram.
        """
        return self._merger.offer_update(definition_id, release, ancestor=ancestor, title=title)

    def adopt(self, draft_id: int, *, revision: int) -> Draft:
        """Make the actor the only author of a draft, after they have reviewed the other authors' edits.

        A former author can then approve the draft, and two people have still seen every change.
        """
        check_permission(self._tx, "draft")
        row = self._rows.lock_unchanged(draft_id, revision, DraftState.EDITING)
        actor = self._tx.actor.id
        self._rows.change(row, changed_by=actor, changed_at=self._tx.now)
        self._rows.record_event(draft_id, ADOPTED, row.revision + 1)
        self._rows.record_editors(draft_id, row.revision + 1, [actor])
        return to_draft(self._rows.read(draft_id))

    def withdraw(self, draft_id: int, *, revision: int, note: str = "") -> Draft:
        """Return a proposed draft, or an approved draft that is not yet deployed, to editing."""
        return self._rows.change_state(draft_id, revision, DraftState.EDITING, "withdrawn", note=note)

    def give_back(self, draft_id: int, *, revision: int, note: str) -> Draft:
        """Reject a proposal and return it to editing, with the reason in `note`.

        Raises:
            InvalidArgument: The note is empty.
        """
        if not note.strip():
            raise InvalidArgument("Expected a reason, but it is empty.", field="note")
        proposed = DraftState.PROPOSED
        return self._rows.change_state(
            draft_id, revision, DraftState.EDITING, "returned", note=note, only_from=proposed
        )

    def approve(
        self, draft_id: int, *, revision: int, note: str = "", single: bool = False, confirmed: Collection[str] = ()
    ) -> Draft:
        """Approve a proposal. It is deployed immediately, or at its `effective_at` time.

        Args:
            draft_id: The ID of the draft.
            revision: The revision that the actor last saw.
            note: The approver's comment.
            single: Allow self-approval because there is only one administrator. The draft's history records this.
            confirmed: The `name` fact of each `Ports.need_grounds` warning whose justification the approver accepts.

        Raises:
            NotAuthorized: The actor lacks permission, or is an author of the draft and `single` is not set.
            DeploymentRejected: The draft no longer passes validation, or a justification is not confirmed.
            DraftOvertaken: A newer version has been deployed and is not merged into the draft.
        """
        tx = self._tx
        check_permission(tx, "deploy")
        row = self._rows.lock_unchanged(draft_id, revision, DraftState.PROPOSED)
        is_self_approval = check_self_approval(tx, *self._rows.authors(row), allow_self_approval=single)
        lock_versions(tx)
        if self.overtaken(draft_id) is not None:
            raise DraftOvertaken(draft_id=draft_id)
        kind = "approved_alone" if is_self_approval else "approved"
        for name in self._require_confirmed(draft_id, confirmed if self.grounds(draft_id) else ()):
            self._rows.record_event(draft_id, GROUNDS_CONFIRMED, revision, name)
        if row.effective_at is not None and row.effective_at > tx.now:
            tx.note_due_time(row.effective_at)
            return self._rows.change_state(
                draft_id, revision, DraftState.APPROVED, kind, note=note, only_from=DraftState.PROPOSED
            )
        self._rows.record_event(draft_id, kind, revision, note)
        scheduled = self.scheduled_after_rollback(draft_id)
        self._deploy(row)
        for draft, is_kept in scheduled:
            self._settle_scheduled(draft, is_kept=is_kept)
        return to_draft(self._rows.read(draft_id))

    def deploy_due(self) -> int:
        """Deploy the approved draft that has been due longest, and return the number of drafts handled (0 or 1).

        A draft returns to editing if it no longer passes validation or a newer version has been deployed.
        """
        tx = self._tx
        statement = (
            select(DraftRow.__table__)
            .where(_APPROVED, _DRAFT.effective_at <= tx.now)
            .order_by(_DRAFT.effective_at, _DRAFT.id)
            .limit(1)
            .with_for_update(skip_locked=True)
        )
        row = tx.connection.execute(statement).first()
        if row is None:
            return 0
        lock_versions(tx)
        if self.overtaken(row.id) is not None:
            self._return_overtaken(row)
            return 1
        try:
            with tx.savepoint():
                self._require_confirmed(row.id, self._rows.notes_since(row.id, GROUNDS_CONFIRMED, since="proposed"))
                self._deploy(row)
        except DeploymentRejected as rejected:
            self._rows.change(row, state=str(DraftState.EDITING))
            self._rows.record_event(row.id, "refused", row.revision, rejected.message)
        return 1

    def _settle_scheduled(self, draft: Draft, *, is_kept: bool) -> None:
        """After a rollback, base a scheduled draft on the restored version, or return it to editing."""
        row = self._rows.lock_unchanged(draft.id, draft.revision, DraftState.APPROVED)
        if is_kept:
            self._rows.change(row, base_id=self._deployments.latest(draft.process_id).id)
            self._rows.record_event(draft.id, "kept_after_rollback", row.revision + 1)
        else:
            self._return_overtaken(row)

    def _return_overtaken(self, row: Row[Any]) -> None:
        self._rows.change(row, state=str(DraftState.EDITING))
        self._rows.record_event(row.id, _OVERTAKEN, row.revision)

    def _mark_proposed(
        self,
        draft_id: int,
        revision: int,
        note: str,
        *,
        effective_at: dt.datetime | None = None,
        version_tag: str | None = None,
        grounds: str = "",
    ) -> Draft:
        """Mark a validated draft as proposed, so that it waits for another person's approval."""
        if not note.strip():
            raise InvalidArgument("Expected a note that says what changes and why, but it is empty.", field="note")
        check_permission(self._tx, "propose")
        row = self._rows.lock_unchanged(draft_id, revision, DraftState.EDITING)
        self._rows.change(
            row,
            state=str(DraftState.PROPOSED),
            note=note.strip(),
            effective_at=effective_at,
            version_tag=version_tag,
            proposed_by=self._tx.actor.id,
        )
        self._rows.record_event(draft_id, "proposed", row.revision + 1, note.strip())
        if grounds:
            self._rows.record_event(draft_id, GROUNDS_NAMED, row.revision + 1, grounds)
        return to_draft(self._rows.read(draft_id))

    def _deploy(self, row: Row[Any]) -> None:
        deployment = self._deployments.deploy_approved(
            self._rows.files(row.id), note=row.note, version_tag=row.version_tag, author=row.proposed_by
        )
        self._rows.change(row, state=str(DraftState.DEPLOYED), deployment_id=deployment.id)
        self._rows.record_event(row.id, "deployed" if deployment.created else "unchanged", row.revision)

    def _require_proposable(self, files: Mapping[str, bytes], grounds: str = "") -> str:
        """Validate the files, and return the justification if they need one, or else an empty string."""
        justification = grounds.strip()
        problems = self._deployments.check_proposed(files)
        justified_names = self._require_justified(problems, lambda _name: bool(justification))
        return justification if justified_names else ""

    def _require_confirmed(self, draft_id: int, confirmed: Collection[str]) -> list[str]:
        """Validate a draft, and return the names of its justified problems, which must all be confirmed."""
        return self._require_justified(self._drafts.problems(draft_id), lambda name: name in confirmed)

    def _require_justified(self, problems: list[Problem], has_grounds: Callable[[str], bool]) -> list[str]:
        """Raise `DeploymentRejected` unless every error allows and has a justification. Return their names."""
        errors = [problem for problem in problems if problem.severity is Severity.ERROR]
        names = [problem.facts["name"] for problem in errors if problem.rule in self._tx.ports.need_grounds]
        if len(names) < len(errors) or not all(map(has_grounds, names)):
            raise DeploymentRejected(problems)
        return list(dict.fromkeys(names))


def _revision_key(draft: Draft) -> str:
    return f"{draft.id}:{draft.revision}"


def next_scheduled_deployment(session: Session) -> dt.datetime | None:
    """Return when an approved draft is to be deployed next."""
    statement = select(_DRAFT.effective_at).where(_APPROVED).order_by(_DRAFT.effective_at).limit(1)
    effective_at: dt.datetime | None = session.connection().execute(statement).scalar()
    return effective_at
