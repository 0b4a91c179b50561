"""The Comptroller General's spending figures of all provinces and clusters, and the national targets."""
