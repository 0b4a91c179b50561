"""Decides who may open a route, see a plan or task, and approve a change."""
