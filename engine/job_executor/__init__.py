"""The background worker, which polls for due jobs and runs them."""

from __future__ import annotations

from engine.job_executor.worker import Worker

__all__ = ["Worker"]
