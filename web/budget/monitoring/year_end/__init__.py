"""The pages that release leftover money and close a budget year."""
