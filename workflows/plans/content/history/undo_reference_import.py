"""Undoes the import of a reference tree, which lists the goals of a national or regional plan.

Plans that link to a newly imported goal prevent the undo. Editions that were submitted in the meantime keep the tree
that applied then.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from typing_extensions import override

from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import Dependency, NothingToUndo, TreeRecord, Use
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, text
from saanphaen.workflows.organization.approvals.undo import UndoImport, load_undo_record, undo_label_cell
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.rows import load_plan_frame
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.references.importing import current_version, nodes_of, withdraw_version
from saanphaen.workflows.plans.references.models import TreeVersion
from saanphaen.workflows.plans.references.stored_imports import load_tree, lock_trees, tree_key
from saanphaen.workflows.plans.references.trees import trees_for

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class UndoTreeImport(UndoImport):
    """Withdraw the imported version, so that the previous one applies again."""

    kind: ClassVar[str] = "undo_tree_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.REFERENCES,)

    @override
    def authorize(self, uow: UnitOfWork, _stored: StoredImport, /) -> None:
        lock_trees(uow)

    @override
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterator[Dependency]:
        session = uow.session
        version = _version(uow, stored)
        previous = current_version(session, load_tree(stored.content).heading, excluded_id=version.id)
        added = nodes_of(session, version).keys() - nodes_of(session, previous).keys()

        @cache
        def plan_title(document_id: int) -> str | None:
            """Return the title of a plan if the version applies to it."""
            document = session.get_one(Document, document_id)
            frame = load_plan_frame(session, document)
            versions = trees_for(session, frame.unit, frame.fiscal_year, ()).versions
            return document.title if versions.get(version.code) is version else None

        # `unseen` objects were carried over from an earlier plan and have not been reviewed.
        linking = select(ContentObject.document_id, ContentObject.body).where(
            ~ContentObject.unseen, ContentObject.body.contains(f'"tree":"{version.code}"', autoescape=True)
        )
        for document_id, body in session.execute(linking.order_by(ContentObject.document_id, ContentObject.uid)).all():
            for link in json.loads(body).get("alignments", ()):
                if link["tree"] == version.code and link["node"] in added and (title := plan_title(document_id)):
                    yield Dependency(Use.LINKED, f"{link['node']} ({title})")

    @override
    def written_items(self, _uow: UnitOfWork, stored: StoredImport, /) -> dict[str, str]:
        heading = load_tree(stored.content).heading
        return {tree_key(heading): heading.title}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        return [
            ApprovalDifference(
                (text(_version(uow, self.load_import(uow)).title),),
                undo_label_cell("added"),
                undo_label_cell("restored"),
            )
        ]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        withdraw_version(uow.session, _version(uow, stored), now=uow.now)


def _version(uow: UnitOfWork, stored: StoredImport) -> TreeVersion:
    version = load_undo_record(stored, TreeRecord).version
    if version is None:
        raise NothingToUndo
    return uow.session.get_one(TreeVersion, version)
