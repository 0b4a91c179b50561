"""These scenarios cover installing and operating the product as the manual describes."""
