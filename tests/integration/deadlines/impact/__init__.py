"""Tests of the schedule calculation."""
