"""Writes the plan-level fields of an action plan."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from workflows.content.annual_values import BASIS_UID
from workflows.content.kinds import AnnualBasis
from workflows.content.tree import Item
from workflows.content.working_copy import WorkingCopy


def update_basis(copy: WorkingCopy, **fields: Any) -> None:
    """Set some fields of the basis, which is added if the plan has none yet."""
    if found := copy.find(BASIS_UID):
        copy.change(BASIS_UID, replace(found.body, **fields))
    else:
        copy.add(Item(uid=BASIS_UID, body=AnnualBasis(name="ที่มาและกรอบวงเงิน", **fields)))
