"""Subscriptions to the datasets of CKAN catalogues. See docs/data/open-data.md."""
