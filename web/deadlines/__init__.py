"""The pages for due dates, holidays, escalation policies, the deadline overview and process analytics."""
