"""These helpers build and read documents and images."""
