"""The registry and the slots through which features add content to the task page.

Write a function that takes the reading and the task, and returns a `Contribution` or None. Register it with
`panels.contribute` in the feature's `install_panels`, which the area lists under `task_panels`. Name the `details` that
it fills, because a request for one detail runs only their contributors. `web/plans/panels/notice_period.py` is a short
example.

Put expensive queries in the contribution's `load`, which runs only when the detail is open. Pass users' texts in the
context under a name from `_FREE_TEXT_FIELDS`, such as `comment`. They are then masked for partners, except on a
partner's own task, where the feature must mask them. The title and the results of functions in the context are not
masked.
"""
