"""Add a survey's task about its scores, and let a question whose answer was withdrawn take another answer."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import sqlalchemy as sa
from alembic import op

revision = "20270106_0630"
down_revision = "20270106_0620"
branch_labels = None
depends_on = None

_ONE_ANSWER = "uq_case_note_answers_id"
_WITHDRAWN = "SELECT entry_key FROM entry_note WHERE kind = 'task_note'"
_HAS_WITHDRAWN_ANSWER = (
    "kind = 'question'"  # noqa: S608 (constants only)
    f" AND id IN (SELECT answers_id FROM case_note WHERE CAST(id AS TEXT) IN ({_WITHDRAWN}))"
)


def upgrade() -> None:
    op.add_column("survey", sa.Column("instance_id", sa.Text(), nullable=False, server_default=""))
    op.create_index(op.f("ix_survey_instance_id"), "survey", ["instance_id"])
    with _without_references(), op.batch_alter_table("case_note") as notes:
        notes.drop_constraint(_ONE_ANSWER, type_="unique")
    op.create_index(op.f("ix_case_note_answers_id"), "case_note", ["answers_id"])
    op.execute(
        "UPDATE case_note SET awaits_answer = TRUE"  # noqa: S608 (constants only)
        f" WHERE {_HAS_WITHDRAWN_ANSWER} AND CAST(id AS TEXT) NOT IN ({_WITHDRAWN})"
    )


def downgrade() -> None:
    op.execute(f"UPDATE case_note SET awaits_answer = FALSE WHERE {_HAS_WITHDRAWN_ANSWER}")  # noqa: S608 (constants only)
    op.execute(
        "UPDATE case_note SET answers_id = NULL WHERE EXISTS (SELECT 1 FROM case_note AS later"
        " WHERE later.answers_id = case_note.answers_id AND later.id > case_note.id)"
    )
    op.drop_index(op.f("ix_case_note_answers_id"), "case_note")
    with _without_references(), op.batch_alter_table("case_note") as notes:
        notes.create_unique_constraint(_ONE_ANSWER, ["answers_id"])
    op.drop_index(op.f("ix_survey_instance_id"), "survey")
    op.drop_column("survey", "instance_id")
    op.execute("DELETE FROM data_conversion WHERE number = 28")


@contextmanager
def _without_references() -> Iterator[None]:
    """Clear the references to notes for a while. SQLite copies the table, and cannot drop one that rows refer to."""
    connection = op.get_bind()
    references = (("case_note", "answers_id"), ("case_file", "note_id")) if connection.dialect.name == "sqlite" else ()
    cleared = []
    for name, column in references:
        table = sa.table(name, sa.column("id"), sa.column(column))
        rows = connection.execute(sa.select(table).where(table.c[column].is_not(None))).all()
        cleared += [table.update().where(table.c.id == key).values({column: note_id}) for key, note_id in rows]
        connection.execute(table.update().values({column: None}))
    yield
    for restoring in cleared:
        connection.execute(restoring)
