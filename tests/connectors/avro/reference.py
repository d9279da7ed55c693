"""Apache Avro's own library, for tests: writes the bytes of a Python expression under a schema. usage: reference.py SCHEMA EXPRESSION"""
import datetime
import decimal
import sys

import avro.io
import avro.schema

names = {"time": datetime.datetime.fromisoformat, "date": datetime.date, "Decimal": decimal.Decimal}
avro.io.DatumWriter(avro.schema.parse(sys.argv[1])).write(eval(sys.argv[2], names), avro.io.BinaryEncoder(sys.stdout.buffer))
