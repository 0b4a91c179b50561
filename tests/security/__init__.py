"""Security tests, grouped by the parts of the security test plan."""
