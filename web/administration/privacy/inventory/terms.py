"""Shared texts for the inventory (legal bases, readers and retention periods), and a builder for its entries."""

from __future__ import annotations

from typing import Final

from saanphaen.web.administration.privacy.table_descriptions import ColumnKind, KeptRows, TableDescription, Treatment

# The section numbers refer to Thailand's Personal Data Protection Act (PDPA).
PUBLIC_TASK: Final = "public task, s. 24 (4)"
LEGAL_DUTY: Final = "legal duty, s. 24 (6)"
SAFETY: Final = "legitimate interest, s. 24 (5): safety of the system"
PLAN_READERS: Final = "who sees the plan"
ADMINISTRATORS: Final = "administrators"
NOBODY: Final = "nobody"
ARCHIVED: Final = "as long as the plan, an official record"


def table(
    name: str,
    treatment: Treatment,
    columns: str,
    facts: tuple[str, str, str, str],
    *,
    kept_rows: KeptRows | None = None,
) -> TableDescription:
    """Build the inventory entry of a table.

    `columns` has space-separated groups of the form `kind:column,column`, where `kind` is a value of `ColumnKind`.
    `facts` gives the purpose, the legal basis, the readers and the retention period. `kept_rows` exempts some of a
    person's rows from `Treatment.DELETED`.
    """
    kinds = {}
    for part in columns.split():
        kind, _colon, names = part.partition(":")
        kinds.update(dict.fromkeys(names.split(","), ColumnKind(kind)))
    return TableDescription(name, *facts, treatment, kinds, kept_rows)


ENGINE_STATE: Final = ("running the process", PUBLIC_TASK, ADMINISTRATORS, ARCHIVED)
NO_PERSONAL_DATA: Final = ("no data of persons", "–", "–", "–")
OFFICIAL_RECORD_TERMS: Final = ("official record of what was decided", LEGAL_DUTY, PLAN_READERS, ARCHIVED)
