"""These modules find near-duplicate opinions and sort opinions into topics."""
