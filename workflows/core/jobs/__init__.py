"""Slow work that runs outside requests and transactions. docs/development/conventions.md shows how to add a job.

A `Runner` has a thread, and keeps one failed item from stopping its queue. A `LeasedRunner` adds leases and retries. A
`QueueRunner` adds the shared table, typed payloads and progress, and is the class for new jobs. Runners that deliver
messages claim their own rows, because one claim can cover a whole channel.

Only the latest claim of a job can write, so a job may run twice but its result is stored once. It runs again after a
crash or an exception in `retry_on`. It fails on any other exception, after `MAX_ATTEMPTS`, or if it reports no progress
for its `stall_timeout`. Stopping the worker does not use up an attempt.
"""
