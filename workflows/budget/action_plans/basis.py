"""Writes the basis of an annual action plan: the object that holds its source and budget envelope."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from saanphaen.workflows.plans.content.objects.annual_values import BASIS_UID
from saanphaen.workflows.plans.content.objects.kinds import AnnualBasis
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy


def update_basis(copy: WorkingCopy, **fields: Any) -> None:
    """Set some fields of the basis, which is added if the plan has none yet."""
    if basis := copy.find(BASIS_UID):
        copy.change(BASIS_UID, replace(basis.body, **fields))
    else:
        copy.add(Item(uid=BASIS_UID, body=AnnualBasis(name="ที่มาและกรอบวงเงิน", **fields)))
