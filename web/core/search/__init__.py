"""The global search. Each area declares its sources in `WebArea.search`."""
