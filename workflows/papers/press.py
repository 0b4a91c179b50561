"""The job that makes papers: it takes an order, prints outside of any transaction, and keeps all papers at once."""

from __future__ import annotations

import datetime as dt
import hashlib
import logging
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING, ClassVar, Final

import orjson
from sqlalchemy import select, update
from typing_extensions import override

from engine import DatabaseUnavailable
from workflows.content.errors import SealBroken
from workflows.duties import OrderedWork
from workflows.papers.errors import NotPrinted, Trouble
from workflows.papers.forms import Format, paper_name
from workflows.papers.manuscripts import Failed, Manuscript, manuscript_of
from workflows.papers.models import Job, Paper, Printing, PrintState
from workflows.papers.style import Style
from workflows.plans.models import PlanFile

if TYPE_CHECKING:
    from engine import ProcessEngine

log = logging.getLogger(__name__)

LEASE: Final = dt.timedelta(minutes=5)
"""Without a sign of progress for so long, an order is taken by whoever comes next."""
ATTEMPTS: Final = 3
"""An order that so many have taken and never ended has failed: it may be what ends them."""


class Press(OrderedWork[tuple[int, int, int]]):
    """Makes the papers that are ordered; any number may work on one database."""

    job: ClassVar[type[Job]] = Printing

    def __init__(self, engine: ProcessEngine, *, site: str) -> None:
        super().__init__(engine)
        self._site = site
        self._in_hand: tuple[int, int] | None = None

    @override
    def stop(self) -> None:
        """Take no further order, and give back the one in hand."""
        super().stop()
        if (in_hand := self._in_hand) is not None:
            with suppress(DatabaseUnavailable):
                due = {"state": PrintState.WAITING, "due_at": self._engine.clock.now(), "attempts": 0}
                self._note(*in_hand, turn=in_hand[1] + 1, **due)

    def print_due(self, only: int | None = None) -> int:
        """Make the papers that are due, or `only` those of one file; returns how many orders were taken."""
        taken = 0
        for file_id, turn, attempts in self._due(only):
            due = {"state": PrintState.PRINTING, "due_at": self._engine.clock.now() + LEASE, "made": 0}
            if self._note(file_id, turn, turn=turn + 1, attempts=attempts + 1, **due):
                self._in_hand = (file_id, turn + 1)
                try:
                    self._print(file_id, turn + 1, attempts)
                finally:
                    self._in_hand = None
                taken += 1
        return taken

    @override
    def _run(self) -> None:
        try:
            self.print_due()
        except DatabaseUnavailable:  # the order comes back when its time is over
            log.warning("printing_without_database")

    @override
    def _next(self, now: dt.datetime, only: int | None) -> tuple[int, int, int] | None:
        due = select(self.job.file_id, self.job.turn, self.job.attempts).where(self.job.due_at <= now)
        due = due if only is None else due.where(self.job.file_id == only)
        with self._engine.reading() as read:
            found = read.session.execute(due.order_by(self.job.due_at).limit(1)).first()
        return None if found is None else (found.file_id, found.turn, found.attempts)

    def _print(self, file_id: int, turn: int, attempts: int) -> None:
        troubles: list[dict[str, object]] = []

        def failed(version: str, error: NotPrinted) -> None:
            troubles.append({"version": version, "trouble": error.trouble, "said": error.said, "line": error.line})
            log.warning("printing_failed", extra={"reason": error.trouble})
            self._note(file_id, turn, troubles=orjson.dumps(troubles).decode(), due_at=self._engine.clock.now() + LEASE)

        try:
            if attempts < ATTEMPTS:
                self._make(file_id, turn, failed, troubles)
                return
            failed("", NotPrinted(Trouble.MACHINE, f"begun {ATTEMPTS} times and never ended"))
        except NotPrinted:
            pass  # each version has told why
        except SealBroken as broken:
            failed("", NotPrinted(Trouble.SEAL, broken.code))
        except DatabaseUnavailable:
            raise
        except Exception as error:  # whatever it is, people are shown it and have a way out
            log.warning("printing_failed", exc_info=error)
            failed("", NotPrinted(Trouble.MACHINE, type(error).__name__))
        self._note(file_id, turn, state=PrintState.FAILED, due_at=None)

    def _make(self, file_id: int, turn: int, failed: Failed, troubles: list[dict[str, object]]) -> None:
        with self._engine.reading() as read:
            file = read.session.get_one(PlanFile, file_id)
            manuscript = manuscript_of(read.session, file, site=self._site, now=read.now)
        papers = []
        for form in Format:
            body, style = self._render(file_id, manuscript, form, failed)
            manuscript = replace(manuscript, styles=[style])  # all papers are of one version
            facts = {"name": paper_name(manuscript.level, form), "sha256": hashlib.sha256(body).hexdigest()}
            papers.append(Paper(file_id=file_id, format=form, size=len(body), body=body, **facts))
            if len(papers) < len(Format):
                self._note(file_id, turn, made=len(papers), due_at=self._engine.clock.now() + LEASE)
        told = {"version": manuscript.styles[0].version, "troubles": orjson.dumps(troubles).decode()}
        self._note(file_id, turn, *papers, state=PrintState.READY, due_at=None, made=len(papers), **told)

    def _render(self, _file_id: int, manuscript: Manuscript, form: Format, failed: Failed, /) -> tuple[bytes, Style]:
        return manuscript.print(form, failed)

    def _note(self, file_id: int, holder: int, /, *papers: Paper, **values: object) -> bool:
        """Write how far an order is; False, and nothing is written, where another has taken or ended it."""
        held = (self.job.file_id == file_id, self.job.turn == holder, self.job.due_at.is_not(None))
        with self._engine.unit_of_work() as uow:
            change = update(self.job).where(*held).values(changed_at=uow.now, **values)
            if uow.session.scalar(change.returning(self.job.file_id)) is None:
                return False
            uow.session.add_all(papers)
        return True
