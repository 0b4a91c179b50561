"""Builds the views of external jobs for workers, with the current variables instead of those at job creation."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import cache

from saanphaen.engine.errors import ConcurrentUpdate
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.jobs import read_payload
from saanphaen.engine.execution.rows import Columns, job_view
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.states import JobKind, JobState
from saanphaen.engine.views import Job


def current_job_views(tx: Transaction, rows: Sequence[Columns]) -> list[Job]:
    """Convert job rows to views, giving open external jobs their current variables. Each instance is read once.

    Raises:
        ConcurrentUpdate: An instance changed while it was being read, which happens without a lock.
    """
    load_instance = cache(lambda instance_id: stepper.load_for_workers(tx, instance_id))

    def to_view(row: Columns) -> Job:
        if row["kind"] != JobKind.EXTERNAL or row["state"] in (JobState.DONE, JobState.CANCELLED):
            return job_view(row)
        try:
            business_key, variables_at = load_instance(row["instance_id"])
            current_variables = variables_at(row["wait_id"])
        except KeyError as error:  # A part of the instance's state was deleted meanwhile.
            raise ConcurrentUpdate(instance_id=str(row["instance_id"])) from error
        job = job_view(row, with_variables=current_variables is None)
        variables = job.variables if current_variables is None else current_variables
        if row["payload"] and '"local"' in row["payload"]:  # a failed attempt may have left variables
            variables = {**variables, **read_payload(row["payload"]).get("local", {})}
        return replace(job, business_key=business_key, variables=variables)

    return [to_view(row) for row in rows]
