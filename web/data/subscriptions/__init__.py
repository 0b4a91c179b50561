"""The pages and the HTTP transport of subscriptions to CKAN datasets."""
