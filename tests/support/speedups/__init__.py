"""These helpers make the test run faster by ordering and sampling tests, and by reusing databases, processes and pages."""
