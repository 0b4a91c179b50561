"""Runs the product with invented data or a simulated clock. This area may import every other.

- `demo/`: the invented people, plans, statistics and budgets of the demo
- `replay/`: replays of real planning years on their real calendar
- `lifecycle/`: one province's way from a development plan to the next
- `test_runs/`: test runs and saved scenarios of a draft diagram

Elsewhere:

- The demo's start page, tour and mailbox are in `web/simulation/demo/`, and its command is `web/cli/demo.py`.
- The pages of test runs are in `web/processes/test_runs/`.
"""

PUBLIC_MODULES = (
    "test_runs.autoplay",
    "test_runs.coverage",
    "test_runs.criteria",
    "test_runs.draft_approval",
    "test_runs.environment",
    "test_runs.outcomes",
    "test_runs.reminders",
    "test_runs.runner",
    "test_runs.scenarios",
    "test_runs.script",
    "test_runs.start_data",
    "test_runs.start_inputs",
    "test_runs.storage",
    "test_runs.stubs",
)
