"""Scaling benchmark that runs web processes, workers, nginx, pgbouncer and PostgreSQL on one machine."""
