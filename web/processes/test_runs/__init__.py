"""The pages on which one person tests a draft in all roles and saves the test runs as scenarios."""
