"""The base class that checks permissions for imports of lists and of text into a plan."""

from __future__ import annotations

from typing import Self

from flask import abort
from flask_login import current_user
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.imports.importer import Importer
from saanphaen.web.plans.projects.working_copy import require_writable_plan_share
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.plans.content.imports.applying import import_target_version
from saanphaen.workflows.plans.content.objects.rows import load_plan_frame
from saanphaen.workflows.plans.models import Document


class PlanImporter(Importer):
    """An import by a writer of the plan, or by an office that writes a part of it (its `share`)."""

    def __init__(self, read: Reading, cycle: str, unit: str) -> None:
        document, self.share = require_writable_plan_share(read, cycle, unit)
        self.scope = str(document.id)
        # an office sees only its own imports
        self.only_own_uploads = self.share is not None
        self.province = document.unit
        self.plan_key = document.plan_key
        # the plan's URL parameters
        self.place = plan_url_arguments(document.plan_key)
        # the plan's basic facts, such as its unit and years
        self.frame = load_plan_frame(read.session, document)
        self.context = {"plan_title": document.title, "place": self.place, "is_office": self.only_own_uploads}

    @classmethod
    def at(cls, cycle: str, unit: str) -> Self:
        """Return the importer for the plan of a URL."""
        with reading(hand_on=True) as read:
            return cls(read, cycle, unit)

    @classmethod
    @override
    def for_scope(cls, read: Reading, scope: str, /) -> Self:
        return cls(read, **plan_url_arguments((read.session.get(Document, int(scope)) or abort(404)).plan_key))

    @override
    def target_version(self, read: Reading, _stored: StoredImport, /) -> object:
        return import_target_version(read, self.plan_key, actor=current_user.actor)

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        require_writable_plan_share(uow, **self.place, lock=True)
