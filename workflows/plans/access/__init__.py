"""Controls who may read a plan's editions and files, and logs who read them."""
