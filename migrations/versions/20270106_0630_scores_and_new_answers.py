"""Add a survey's task about its scores, and let a question whose answer was withdrawn take another answer."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "20270106_0630"
down_revision = "20270105_2200"
branch_labels = None
depends_on = None

_ONE_ANSWER = "uq_case_note_answers_id"
_WITHDRAWN = "SELECT entry_key FROM entry_note WHERE kind = 'task_note'"


def upgrade() -> None:
    op.add_column("survey", sa.Column("instance_id", sa.Text(), nullable=False, server_default=""))
    op.create_index(op.f("ix_survey_instance_id"), "survey", ["instance_id"])
    with op.batch_alter_table("case_note") as notes:
        notes.drop_constraint(_ONE_ANSWER, type_="unique")
    op.create_index(op.f("ix_case_note_answers_id"), "case_note", ["answers_id"])
    op.execute(
        "UPDATE case_note SET awaits_answer = TRUE"  # noqa: S608 (constants only)
        f" WHERE kind = 'question' AND CAST(id AS TEXT) NOT IN ({_WITHDRAWN})"
        f" AND id IN (SELECT answers_id FROM case_note WHERE CAST(id AS TEXT) IN ({_WITHDRAWN}))"
    )


def downgrade() -> None:
    op.execute("UPDATE case_note SET awaits_answer = FALSE WHERE id IN (SELECT answers_id FROM case_note)")
    op.execute(
        "UPDATE case_note SET answers_id = NULL WHERE EXISTS (SELECT 1 FROM case_note AS later"
        " WHERE later.answers_id = case_note.answers_id AND later.id > case_note.id)"
    )
    op.drop_index(op.f("ix_case_note_answers_id"), "case_note")
    with op.batch_alter_table("case_note") as notes:
        notes.create_unique_constraint(_ONE_ANSWER, ["answers_id"])
    op.drop_index(op.f("ix_survey_instance_id"), "survey")
    op.drop_column("survey", "instance_id")
    op.execute("DELETE FROM data_conversion WHERE number = 28")
