"""These modules run and validate the tasks of the plan processes, and change a cycle that is running.

A cycle's business key is its code, and a plan's key adds its unit, as in `FY2570-REV/TH-52`. The processes exchange
these messages, whose correlation keys follow in brackets:

- `cluster-input`: A province sends input in time (`<cluster's plan key>/<province>`).
- `cluster-addendum`: A province sends late input (the cluster's plan key).
- `plan-submitted`, `plan-settled`: A plan enters or leaves the national review (the plan key).
- `review-outcome`: A body has decided (the plan key).
- `bundle-formed`: A batch is ready (the cycle key).
- `review-intake`: All plans have arrived, or the next batch is open (the cycle key and the batch).
- `units-joined`, `plans-joined`: Units were added (the cycle key).
- `cycle-due-reissued`: A step was rescheduled (the cycle key).

When the schedule changes, the signal `cycle-due-changed` makes each waiting cluster plan reload its cut-off date.
"""
