"""The versions that are deployed: look at one, compare two, upload one, go back to an earlier one."""
