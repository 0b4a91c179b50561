"""This area holds the demo data, the replays of whole years and the test runs of draft processes."""
