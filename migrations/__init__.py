"""Alembic migrations of the database schema.

Each change is one dated file that has an upgrade and a downgrade, and imports no models. `refusals` stops a
downgrade that would be unsafe.
"""
