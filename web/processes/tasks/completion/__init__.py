"""Completes a task, confirms the result, and corrects or reopens a completed task."""
