"""This area holds plans, their cycles, content, editions, reviews and generated documents."""
