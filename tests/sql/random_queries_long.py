"""Many more seeds of random_queries_test.py."""

import unittest

import random_queries_test


class ManyRandomQueries(random_queries_test.RandomQueries):
    scripts = 1000


if __name__ == "__main__":
    unittest.main()
