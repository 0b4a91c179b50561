"""The tables of deployments, immutable process and decision versions, and their files by content hash."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, LargeBinary, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Json, Key, Moment, Txt


class DeploymentRow(Base):
    """One deployment of a set of files, with its author, time and warnings."""

    __tablename__ = "bpm_deployment"

    id: Mapped[Key]
    at: Mapped[Moment]
    author: Mapped[Txt]
    # The position in which the author acted.
    capacity: Mapped[Txt]
    note: Mapped[Txt]
    warnings: Mapped[Json]


class ResourceRow(Base):
    """The content of one deployed file, stored once however many versions include it."""

    __tablename__ = "bpm_resource"

    sha256: Mapped[Txt] = mapped_column(primary_key=True)
    content: Mapped[bytes] = mapped_column(LargeBinary)


class DefinitionRow(Base):
    """One version of a process: an immutable, hashed bundle."""

    __tablename__ = "bpm_process_definition"
    __table_args__ = (
        UniqueConstraint("key", "version"),  # Two concurrent deployments cannot take the same version number.
        Index("ix_bpm_process_definition_deployment_id", "deployment_id"),
        Index("ix_bpm_process_definition_key_version_tag", "key", "version_tag"),
    )

    id: Mapped[Key]
    deployment_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_deployment.id"))
    key: Mapped[Txt]
    version: Mapped[int]
    version_tag: Mapped[Txt | None]
    name: Mapped[Txt | None]
    bundle_hash: Mapped[Txt]
    file: Mapped[Txt]
    deployed_at: Mapped[Moment]
    author: Mapped[Txt]
    note: Mapped[Txt]
    # If false, a job with input mappings sees only the mapped variables.
    jobs_see_scope: Mapped[bool] = mapped_column(server_default=false())


class BundleFileRow(Base):
    """A file in a version's bundle: the diagram, a form, a decision or another text."""

    __tablename__ = "bpm_bundle_file"
    __table_args__ = ({"sqlite_with_rowid": False},)

    definition_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_process_definition.id"), primary_key=True)
    name: Mapped[Txt] = mapped_column(primary_key=True)
    kind: Mapped[Txt]  # One of diagram, form or other.
    form_id: Mapped[Txt | None]
    sha256: Mapped[Txt] = mapped_column(ForeignKey("bpm_resource.sha256"))


class DecisionRow(Base):
    """One immutable version of a decision, with references to its files."""

    __tablename__ = "bpm_decision"
    __table_args__ = (
        UniqueConstraint("key", "version"),
        Index("ix_bpm_decision_deployment_id", "deployment_id"),
        Index("ix_bpm_decision_key_version_tag", "key", "version_tag"),
    )

    id: Mapped[Key]
    deployment_id: Mapped[int] = mapped_column(BIG, ForeignKey("bpm_deployment.id"))
    key: Mapped[Txt]  # The ID of the decision or decision service in its file.
    version: Mapped[int]
    version_tag: Mapped[Txt | None]
    name: Mapped[Txt]
    file: Mapped[Txt]
    files: Mapped[Json]  # Maps the names of the file and its imports to their hashes in bpm_resource.
    deployed_at: Mapped[Moment]
