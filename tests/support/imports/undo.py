"""Undoes imports without a web application."""

import pytest

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.undo import ImportInUse
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.undo import undo_command

FIRST = Actor("demo-th-system-admin")
SECOND = Actor("demo-th-second-admin")


def undo(engine, number, actor=SYSTEM):
    with engine.unit_of_work(actor) as uow:
        return changes.submit(uow, undo_command(uow.session.get_one(StoredImport, number))).request


def approve(engine, request, actor=SECOND):
    with engine.unit_of_work(actor) as uow:
        changes.approve(uow, request.id)


def dependencies(engine, number):
    with pytest.raises(ImportInUse) as refused:
        undo(engine, number)
    return list(refused.value.dependencies)
