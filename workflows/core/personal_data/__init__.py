"""Detects personal data in text, and defines which kinds are masked for each audience.

Dates, decimal fractions, amounts in baht, letter numbers and labelled project codes are not masked. An unlabelled code
that looks exactly like a phone or ID number is.
"""
