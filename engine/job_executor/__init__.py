"""The background worker, which polls for due jobs and runs them."""

from __future__ import annotations

from saanphaen.engine.job_executor.worker import Worker

__all__ = ["Worker"]
