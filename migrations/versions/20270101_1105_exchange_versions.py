"""Store the format version of each exchanged file."""

from __future__ import annotations

import json
from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "20270101_1105"
down_revision = "20270101_1100"
branch_labels = None
depends_on = None

TABLES = ("plan_issued_file", "plan_received_file")
ANSWER_FIELDS = {"reference", "uid", "edition", "name", "outcome", "reason", "into_uid", "into_name"}
OLDER_OUTCOMES = {"returned": "open", "withdrawn": "open", "referred": "declined"}


def upgrade() -> None:
    for table in TABLES:
        op.add_column(table, sa.Column("version", sa.Integer(), nullable=False, server_default="1"))


def downgrade() -> None:
    for table in TABLES:
        op.execute(sa.table(table).delete().where(sa.column("kind") == "call"))
        op.drop_column(table, "version")
    op.execute("UPDATE approval_request SET kind = 'cluster_letter' WHERE kind = 'sent_file'")
    connection = op.get_bind()
    update = sa.text("UPDATE plan_issued_file SET data = :data WHERE id = :id")
    packages = sa.text("SELECT id, data FROM plan_issued_file WHERE data LIKE '{%version%'")
    for serial, data in connection.execute(packages).all():
        if (package := json.loads(data))["version"] > 1:
            connection.execute(update, {"id": serial, "data": json.dumps(_as_version_1(package), ensure_ascii=False)})


def _as_version_1(package: dict[str, Any]) -> dict[str, Any]:
    withdrawn = {event.get("offer") for event in package.pop("events", ()) if event["act"] == "withdraw"}
    latest = {offer["uid"]: offer for offer in package.get("offers", ())}
    offers = [offer for offer in latest.values() if offer["reference"] not in withdrawn]
    answers = [{name: answer[name] for name in ANSWER_FIELDS & answer.keys()} for answer in package.get("answers", ())]
    for answer in answers:
        answer["outcome"] = OLDER_OUTCOMES.get(answer["outcome"], answer["outcome"])
    return package | {"version": 1, "offers": offers, "answers": answers}
