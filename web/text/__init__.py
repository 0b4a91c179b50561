"""Wording that all rooms share: dates, numbers, codes, areas; no page and no query stands here."""
