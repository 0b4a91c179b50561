"""The pages and tools of the demo.

- `demo/`: the start page, tour, toolbar, clock controls and mailbox

Elsewhere:

- The demo's records are in `workflows/simulation/demo/`, and the pages of test runs in `web/processes/test_runs/`.
"""

PUBLIC_MODULES = ()
