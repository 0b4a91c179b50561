"""Migrates running instances to another version of their process.

The stages are `plan`, `preview` and `apply`. The preview uses `state`, which builds on `tokens` and `waits`.
"""
