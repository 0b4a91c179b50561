"""Finds the file names and plans of uploads, so that an operator knows whom to ask for a copy of a lost one.

The queries are plain SQL, because `saanphaen backup` also runs on the database of an earlier release.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from sqlalchemy import Connection, bindparam, inspect, text

_BATCH_SIZE: Final = 500
# For each table that names uploads, a query for the hash, the file's name and what the file belongs to.
_USES: Final = {
    "plan_file": """
        SELECT file.sha256, file.name, plan.title AS owner
        FROM plan_file AS file JOIN plan_document AS plan ON plan.id = file.document_id""",
    "plan_return_file": """
        SELECT file.sha256, file.name, plan.title AS owner
        FROM plan_return_file AS file JOIN plan_document AS plan ON plan.id = file.document_id""",
    "plan_publication_decision": """
        SELECT decision.copy_sha256 AS sha256, decision.name, plan.title AS owner
        FROM plan_publication_decision AS decision JOIN plan_document AS plan ON plan.id = decision.document_id""",
    "content_image": """
        SELECT image.sha256, 'image' AS name, plan.title AS owner
        FROM content_image AS image JOIN plan_document AS plan ON plan.id = image.document_id""",
    "site_photo": """
        SELECT photo.sha256, 'photograph' AS name, project.name || coalesce(', ' || plan.title, '') AS owner
        FROM (SELECT visit_id, sha256 FROM site_photo UNION SELECT visit_id, small_sha256 FROM site_photo) AS photo
        JOIN site_visit ON site_visit.id = photo.visit_id
        JOIN budget_project AS project ON project.id = site_visit.project_id
        JOIN budget_year ON budget_year.id = project.year_id
        LEFT JOIN plan_document AS plan ON plan.id = budget_year.document_id""",
    "partnership_file": """
        SELECT file.sha256, file.name, partnership.title AS owner
        FROM partnership_file AS file JOIN partnership ON partnership.id = file.partnership_id""",
    "case_file": """
        SELECT file.sha256, file.name, coalesce(plan.title, task.business_key, task.name) AS owner
        FROM case_file AS file LEFT JOIN case_note ON case_note.id = file.note_id
        JOIN bpm_task AS task ON task.id = coalesce(file.task_id, case_note.task_id)
        LEFT JOIN plan_document AS plan ON plan.plan_key = task.business_key""",
    "approval_file": """
        SELECT file.sha256, file.name, request.title AS owner
        FROM approval_file AS file JOIN approval_request AS request ON request.id = file.request_id""",
}


def describe_uploads(connection: Connection, hashes: Collection[str]) -> dict[str, str]:
    """Return a text such as `minutes.pdf (Lampang's plan)` for each hash, or the hash itself if no record names it."""
    uses: dict[str, set[str]] = {sha256: set() for sha256 in sorted(hashes)}
    names = list(uses)
    for table in _USES.keys() & inspect(connection).get_table_names():
        query = text(f"SELECT * FROM ({_USES[table]}) AS uses WHERE sha256 IN :hashes")  # noqa: S608 (a constant)
        query = query.bindparams(bindparam("hashes", expanding=True))
        for start in range(0, len(names), _BATCH_SIZE):
            for row in connection.execute(query, {"hashes": names[start : start + _BATCH_SIZE]}):
                uses[row.sha256].add(f"{row.name} ({row.owner})")
    return {sha256: ", ".join(sorted(texts)) or sha256 for sha256, texts in uses.items()}
