#!/usr/bin/env python3
"""Every combination of matrix.py."""

import sys

import matrix

sys.exit(matrix.run(matrix.combinations("*")))
