"""Add the amounts, issues and goals to the index of sealed projects, and rebuild it from the sealed files."""

from __future__ import annotations

import hashlib

import sqlalchemy as sa
from alembic import op

revision = "20270103_1400"
down_revision = "20270103_1000"
branch_labels = None
depends_on = None

BIG = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
_FILES = sa.table("content_file", sa.column("sha256"), sa.column("body"))


def upgrade() -> None:
    op.add_column("content_project", sa.Column("issues", sa.Text(), nullable=False, server_default=""))
    op.add_column("content_project", sa.Column("goals", sa.Text(), nullable=False, server_default="[]"))
    op.create_table(
        "content_amount",
        sa.Column("sha256", sa.Text(), nullable=False),
        sa.Column("uid", sa.Text(), nullable=False),
        sa.Column("position", sa.Integer(), autoincrement=False, nullable=False),
        sa.Column("year", sa.Integer(), nullable=True),
        sa.Column("funder", sa.Text(), nullable=False),
        sa.Column("source", sa.Text(), nullable=False),
        sa.Column("satang", BIG, nullable=False),
        sa.Column("key", sa.Text(), nullable=False),
        sa.Column("copied_key", sa.Text(), nullable=True),
        sa.PrimaryKeyConstraint("sha256", "uid", "position", name="pk_content_amount"),
    )
    is_copy = sa.text("copied_key IS NOT NULL")
    columns = ["copied_key"]
    op.create_index(
        "ix_content_amount_copies", "content_amount", columns, sqlite_where=is_copy, postgresql_where=is_copy
    )
    op.execute("DELETE FROM content_project")
    if hashes := op.get_bind().scalars(sa.select(_FILES.c.sha256)).all():
        _index_files(op.get_bind(), list(hashes))


def downgrade() -> None:
    op.drop_table("content_amount")
    op.drop_column("content_project", "goals")
    op.drop_column("content_project", "issues")


def _index_files(connection: sa.Connection, hashes: list[str]) -> None:
    """Fill the columns that exist at this revision. The search page names an edition whose file is damaged."""
    from saanphaen.workflows.plans.content.projects.project_index import index_rows

    tables = [sa.Table(name, sa.MetaData(), autoload_with=connection) for name in ("content_project", "content_amount")]
    for sha256 in hashes:
        file = connection.execute(sa.select(_FILES.c.body).where(_FILES.c.sha256 == sha256)).scalar_one().encode()
        if hashlib.sha256(file).hexdigest() == sha256:
            for table, rows in zip(tables, index_rows(sha256, file), strict=False):
                if rows:
                    connection.execute(table.insert(), [{name: row[name] for name in table.c.keys()} for row in rows])  # noqa: SIM118
