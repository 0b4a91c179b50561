"""The pages of plans and planning cycles, and what the task page shows about a plan."""
