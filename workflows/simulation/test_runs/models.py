"""The tables (trial_*) for test runs, in which a user tries out a draft of a process."""

from __future__ import annotations

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt


class DraftTestRunRow(Base):
    """A person's current test run of a draft. There is at most one for each person and draft."""

    __tablename__ = "trial_run"
    __table_args__ = (UniqueConstraint("draft_id", "person_id"),)

    id: Mapped[Key]
    draft_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_draft.id"))
    person_id: Mapped[Txt]
    revision: Mapped[int]  # the draft's revision when the test run started
    script: Mapped[Txt]  # JSON: the start time, the data and the moves
    changed_at: Mapped[Moment]


class SavedScenario(Base):
    """A named test run. Replaying it on the draft must give the outcome that somebody accepted."""

    __tablename__ = "trial_scenario"
    __table_args__ = (UniqueConstraint("draft_id", "name"),)

    id: Mapped[Key]
    draft_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_draft.id"))
    name: Mapped[Txt]
    script: Mapped[Txt]  # as in trial_run
    expected: Mapped[Txt]  # JSON: the outcome that was accepted
    found: Mapped[Txt]  # JSON: the outcome of the latest replay
    played_with: Mapped[Txt]  # hash of the files used in the latest replay
    saved_by: Mapped[Txt]
    saved_at: Mapped[Moment]
