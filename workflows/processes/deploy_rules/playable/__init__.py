"""The checks of a proposal whose findings have a path that a test run can play. Deployment does not run them."""
