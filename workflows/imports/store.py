"""Stores, finds and changes imports. A caller that changes an import must find it with `lock`.

An uploaded file is stored as a preview until it is applied. Its `scope` identifies the target, such as a plan or a
province. The user's choices correct how the file is read, and each new reading increases its revision.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any, Final

import orjson
from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.errors import PreviewOutdated, require_answered
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.remembered_choices import RecalledChoices

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

IMPORT_RETENTION: Final = dt.timedelta(days=30)
"""How long an import is kept after its last change."""
MAX_FILE_NAME_LENGTH: Final = 200
RECENT_PAGE_SIZE: Final = 10
_VALID_IDS: Final = range(2**63)


@dataclass(frozen=True, slots=True)
class ParsedFile:
    """The result of reading a file, ready to be stored."""

    content: str = ""
    """The rows as JSON, or an empty string if no table was recognised."""
    interpretation: Interpretation = field(default_factory=Interpretation)
    source: OpenedFile | None = None
    """The cells, with personal data masked. A file without them cannot be corrected in the preview."""
    choices: Choices = field(default_factory=dict)
    options: Mapping[str, Any] = field(default_factory=dict)
    rows: int = 0
    table_kind: str = ""
    sha256: str | None = None
    recalled: RecalledChoices = field(default_factory=RecalledChoices)
    refusal: FileUnreadable | None = None
    """The error that explains why no table was recognised."""
    encoded: Sequence[tuple[object, str]] = field(default=(), repr=False, compare=False)
    """The cells and the interpretation with their JSON, which is used only if they have not been replaced."""

    def with_json(self) -> ParsedFile:
        """Convert the large parts to JSON now, because that is too slow for the transaction that stores the file."""
        return replace(self, encoded=[(part, dump(part)) for part in (self.source, self.interpretation)])

    def json_of(self, part: OpenedFile | Interpretation) -> str:
        """Return the cells or the interpretation as they are stored."""
        return next((text for encoded, text in self.encoded if encoded is part), None) or dump(part)


def new_import(uow: UnitOfWork, kind: ImportKind, scope: str, name: str, parsed: ParsedFile) -> StoredImport:
    """Return a preview that is not stored yet."""
    stored = StoredImport(kind=kind.value, scope=scope, person_id=uow.actor.id, name=name[:MAX_FILE_NAME_LENGTH])
    stored.state = ImportState.PREVIEW.value
    stored.revision = 0
    stored.sha256 = parsed.sha256
    _write(stored, parsed, uow.now)
    return stored


def add_import(uow: UnitOfWork, kind: ImportKind, scope: str, name: str, parsed: ParsedFile) -> StoredImport:
    """Store a file as a preview."""
    stored = new_import(uow, kind, scope, name, parsed)
    uow.session.add(stored)
    uow.session.flush()
    return stored


def replace_reading(stored: StoredImport, parsed: ParsedFile, *, revision: int, now: dt.datetime) -> None:
    """Store the result of reading a preview again. This outdates the pages and requests of its last revision."""
    require_preview(stored, revision)
    stored.revision += 1
    _write(stored, parsed, now)


def find_import(
    session: Session, kind: ImportKind, scope: str, import_id: int, *, lock: bool = False
) -> StoredImport | None:
    """Return an import if it has this kind and scope."""
    if import_id not in _VALID_IDS:
        return None
    query = select(StoredImport).filter_by(id=import_id, kind=kind.value, scope=scope)
    return session.scalar(query.with_for_update().execution_options(populate_existing=True) if lock else query)


def recent_imports(
    session: Session, kind: ImportKind, scope: str, *, uploaded_by: str | None = None, offset: int = 0
) -> Sequence[StoredImport]:
    """Return one page of imports, most recently changed first, optionally only those of one person."""
    query = _select_imports(kind, scope, uploaded_by).order_by(StoredImport.changed_at.desc(), StoredImport.id.desc())
    return session.scalars(query.offset(offset).limit(RECENT_PAGE_SIZE)).all()


def waiting_imports(session: Session, kind: ImportKind, scope: str, *, uploaded_by: str, limit: int) -> list[int]:
    """Return the ids of a person's newest previews."""
    query = (
        _select_imports(kind, scope, uploaded_by)
        .filter_by(state=ImportState.PREVIEW.value)
        .order_by(StoredImport.id.desc())
    )
    return list(session.scalars(query.with_only_columns(StoredImport.id).limit(limit)))


def count_imports(session: Session, kind: ImportKind, scope: str, *, uploaded_by: str | None = None) -> int:
    """Count the imports on all pages of `recent_imports`."""
    return session.scalar(_select_imports(kind, scope, uploaded_by).with_only_columns(func.count(StoredImport.id))) or 0


def identical_import(session: Session, stored: StoredImport, *, uploaded_by: str | None = None) -> StoredImport | None:
    """Return the latest import of a preview's file that is still in effect."""
    if not (stored.is_preview and stored.sha256):
        return None
    query = _select_imports(stored.kind, stored.scope, uploaded_by).filter_by(
        state=ImportState.APPLIED.value, sha256=stored.sha256
    )
    return session.scalar(query.order_by(StoredImport.applied_at.desc()).limit(1))


def later_imports(session: Session, stored: StoredImport) -> Sequence[StoredImport]:
    """Return the imports into the same target that were applied after `stored` and are still in effect."""
    applied_at = StoredImport.applied_at
    is_later = (applied_at > stored.applied_at) | ((applied_at == stored.applied_at) & (StoredImport.id > stored.id))
    return session.scalars(
        _select_imports(stored.kind, stored.scope).filter_by(state=ImportState.APPLIED.value).where(is_later)
    ).all()


def require_preview(stored: StoredImport, revision: int | None = None) -> None:
    """Raise `PreviewOutdated` if an import has been applied, or has been read again since a revision."""
    if not stored.is_preview or revision not in (None, stored.revision):
        raise PreviewOutdated


def require_ready(stored: StoredImport, revision: int | None = None) -> None:
    """Raise `PreviewOutdated` or `QuestionsOpen` unless an import can be applied."""
    require_preview(stored, revision)
    _require_answered(stored)
    if not stored.content:
        raise PreviewOutdated


def mark_applied(
    stored: StoredImport, *, outcome: Mapping[str, Any], rejected: str, now: dt.datetime, item_keys: Iterable[str] = ()
) -> None:
    """Close an import, in the transaction that writes its rows.

    `rejected` holds the rows that were not imported, and replaces the content. `item_keys` identifies the items that
    the file lists, in its order and even if they are unchanged.
    """
    require_preview(stored)
    _require_answered(stored)
    stored.state = ImportState.APPLIED.value
    stored.applied_at = now
    stored.changed_at = now
    stored.source = None
    stored.interpretation = None
    stored.content = rejected
    stored.revision += 1
    stored.item_keys = dump(list(dict.fromkeys(item_keys)))
    stored.outcome = json.dumps(outcome, ensure_ascii=False, default=str)


def stored_cells_of(stored: StoredImport) -> OpenedFile | None:
    """Return the masked cells of a preview."""
    return build(parse(stored.source), OpenedFile) if stored.source else None


def interpretation_of(stored: StoredImport) -> Interpretation:
    """Return how a preview was read."""
    return build(parse(stored.interpretation), Interpretation) if stored.interpretation else Interpretation()


def choices_of(stored: StoredImport) -> dict[str, str]:
    """Return the choices with which a file was read."""
    return dict(json.loads(stored.choices))


def recalled_choices_of(stored: StoredImport) -> RecalledChoices:
    """Return the remembered choices that fitted a file when it was uploaded."""
    return RecalledChoices(**json.loads(stored.recalled or "{}"))


def options_of(stored: StoredImport) -> dict[str, Any]:
    """Return the input that only this kind of import asks for."""
    return dict(json.loads(stored.options))


def outcome_of(stored: StoredImport) -> dict[str, Any]:
    """Return the stored result of an applied import."""
    return dict(json.loads(stored.outcome or "{}"))


def _require_answered(stored: StoredImport) -> None:
    """Raise `QuestionsOpen`. The roles of all rows are slow to load, and no question is usually left."""
    if stored.interpretation and orjson.loads(stored.interpretation).get("questions"):
        require_answered(interpretation_of(stored))


def _select_imports(kind: str, scope: str, uploaded_by: str | None = None) -> Select[StoredImport]:
    query = select(StoredImport).filter_by(kind=str(kind), scope=scope)
    return query.filter_by(person_id=uploaded_by) if uploaded_by else query


def _write(stored: StoredImport, parsed: ParsedFile, now: dt.datetime) -> None:
    stored.content = parsed.content
    stored.interpretation = parsed.json_of(parsed.interpretation)
    stored.source = parsed.json_of(parsed.source) if parsed.source else None
    stored.choices = dump(parsed.choices)
    stored.options = dump(parsed.options)
    stored.changed_at = now
    stored.table_kind = parsed.table_kind
    stored.recalled = dump(parsed.recalled)
