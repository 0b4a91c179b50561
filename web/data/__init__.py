"""The pages of the data catalogue: indicators, imports, open data releases and subscriptions."""
