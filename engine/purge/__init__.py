"""Deletes ended process instances, and records their removal in the audit log.

A tree is a top-level instance (its root) with all instances that it called, directly or through others.
"""
