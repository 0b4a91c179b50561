"""The tables (org_request*) from which the readers of a request are found."""

from __future__ import annotations

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Txt


class RequestRow(Base):
    """A request. It includes the processes that its case calls."""

    __tablename__ = "org_request"

    id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"), primary_key=True, autoincrement=False)
    requester: Mapped[Txt] = mapped_column(index=True)
    position: Mapped[Txt] = mapped_column(index=True)  # The position in which the requester started it.
    is_personal: Mapped[bool]  # False if the version that the case runs gives its requests to the position.


class RequestTask(Base):
    """A task of a request, open or ended."""

    __tablename__ = "org_request_task"

    task_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_task.id"), primary_key=True, autoincrement=False)
    request_id: Mapped[int] = mapped_column(BIG, ForeignKey("org_request.id"), index=True)
    is_requesters: Mapped[bool]  # Whether the requester writes or corrects the request in this task.


class RequestReader(Base):
    """A person or a position that has a part in a request besides its requester. The other column is empty."""

    __tablename__ = "org_request_reader"
    __table_args__ = ({"sqlite_with_rowid": False},)

    request_id: Mapped[int] = mapped_column(BIG, ForeignKey("org_request.id"), primary_key=True)
    person_id: Mapped[Txt] = mapped_column(primary_key=True)
    position: Mapped[Txt] = mapped_column(primary_key=True)
