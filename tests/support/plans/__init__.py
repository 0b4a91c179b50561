"""These helpers build plans and take them through their steps."""
