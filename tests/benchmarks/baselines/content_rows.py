"""The baseline for plan content, which reads, writes, copies and hashes the same rows in plain SQL.

Benchmarks compare the product's speed with it. It does not interpret or validate the content, and its own tables have
the prefix `floor_`. To seal a plan is to freeze its content as a read-only edition.
"""

from __future__ import annotations

import hashlib
from typing import Final

import orjson

from tests.benchmarks.baselines.connections import BaselineConnection

_TABLES: Final = """
CREATE TABLE floor_object (plan TEXT NOT NULL, uid TEXT NOT NULL, body TEXT NOT NULL, PRIMARY KEY (plan, uid));
CREATE TABLE floor_change (id BIG PRIMARY KEY, plan TEXT NOT NULL, uid TEXT NOT NULL, body TEXT NOT NULL);
CREATE TABLE floor_file (plan TEXT PRIMARY KEY, sha256 TEXT NOT NULL, body TEXT NOT NULL)
"""
_FROM_PLAN_OBJECTS: Final = "FROM content_object o JOIN plan_document d ON d.id = o.document_id WHERE d.plan_key = ?"


class ContentBaseline(BaselineConnection):
    """Reads the product's rows, and writes into tables of its own."""

    def __init__(self, url: str) -> None:
        super().__init__(url)
        self.script(_TABLES)

    def page(self, plan: str, kind: str) -> None:
        """Read the fifty rows of a kind that a page can show."""
        self.execute(
            f"SELECT o.body {_FROM_PLAN_OBJECTS} AND o.kind = ? ORDER BY o.position LIMIT 50", (plan, kind)
        ).fetchall()

    def search_projects(self, plan: str | None, search_text: str) -> None:
        """Scan a plan's projects for an exact substring, or all sealed projects if `plan` is None."""
        if plan is None:
            self.execute("SELECT count(*) FROM content_project WHERE name LIKE ?", (f"%{search_text}%",)).fetchall()
        else:
            query = f"SELECT count(*) {_FROM_PLAN_OBJECTS} AND o.kind = 'project' AND o.body LIKE ?"
            self.execute(query, (plan, f"%{search_text}%")).fetchall()

    def save(self, plan: str, uid: str) -> None:
        """Read an object, and write it with an entry in the change log."""
        with self.transaction():
            (body,) = self.execute(f"SELECT o.body {_FROM_PLAN_OBJECTS} AND o.uid = ?", (plan, uid)).fetchone()
            upsert = "INSERT INTO floor_object VALUES (?, ?, ?) ON CONFLICT (plan, uid) DO UPDATE SET body = ?"
            self.execute(upsert, ("", uid, body, body))
            self.execute("INSERT INTO floor_change (plan, uid, body) VALUES (?, ?, ?)", (plan, uid, body))

    def rewrite_projects(self, plan: str) -> None:
        """Rewrite every project of a plan with one statement, and log each with another."""
        with self.transaction():
            for table in ("floor_object", "floor_change"):
                projects = f"SELECT ?, o.uid, o.body {_FROM_PLAN_OBJECTS} AND o.kind = 'project'"
                self.execute(f"INSERT INTO {table} (plan, uid, body) {projects}", (f"fixed {plan}", plan))

    def copy(self, source: str, plan: str) -> None:
        """Copy the rows of a plan, each with an entry in the change log."""
        with self.transaction():
            for table in ("floor_object", "floor_change"):
                self.execute(
                    f"INSERT INTO {table} (plan, uid, body) SELECT ?, o.uid, o.body {_FROM_PLAN_OBJECTS}",
                    (plan, source),
                )

    def seal(self, plan: str) -> None:
        """Store the rows of a plan as one JSON document with its hash."""
        with self.transaction():
            rows = self.execute(f"SELECT o.uid, o.body {_FROM_PLAN_OBJECTS}", (plan,)).fetchall()
            file = orjson.dumps({uid: orjson.Fragment(body) for uid, body in rows})
            sha256 = hashlib.sha256(file).hexdigest()
            self.execute("INSERT INTO floor_file VALUES (?, ?, ?)", (plan, sha256, file.decode()))

    def compare(self, plan: str, other_plan: str) -> list[str]:
        """Read two documents that `seal` stored, and return the UIDs of the objects that differ."""
        rows = self.execute("SELECT body FROM floor_file WHERE plan IN (?, ?)", (plan, other_plan)).fetchall()
        first_objects, second_objects = (orjson.loads(body) for (body,) in rows)
        return [uid for uid in first_objects | second_objects if first_objects.get(uid) != second_objects.get(uid)]
