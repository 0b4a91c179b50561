"""The pages for accounts, staff, substitutes and two-person approvals."""
