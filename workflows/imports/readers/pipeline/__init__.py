"""The steps that all list readers share: validate choices, find tables, account for rows and check the result."""
