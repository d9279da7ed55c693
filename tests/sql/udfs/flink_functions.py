"""PyFlink versions of the Java functions that common.sql and batch.sql call."""

import logging
from decimal import Decimal

from pyflink.common import Row
from pyflink.table import AggregateFunction, DataTypes, ListView, MapView, ScalarFunction, TableFunction
from pyflink.table.udf import udaf, udf, udtf

BIGINT, INT, STRING = DataTypes.BIGINT(), DataTypes.INT(), DataTypes.STRING()


@udf(result_type=STRING, func_type="pandas")
def shout(texts):
    return (texts.str.upper() + "¡😀").fillna("?")


@udf(input_types=[DataTypes.DECIMAL(12, 2)], result_type=DataTypes.DECIMAL(25, 3))
def gross(net):
    return None if net is None else net * Decimal("-1.19")


@udf(input_types=["ROW<a STRING, b INT>"], result_type=DataTypes.ROW([DataTypes.FIELD("b", INT), DataTypes.FIELD("a", STRING)]))
def swap(row):
    return Row(row.b, row[0])


@udf(result_type="BIGINT")
async def remote(x):
    return x + 1000


class Greet(ScalarFunction):
    def open(self, function_context):
        self.greeting = function_context.get_job_parameter("greeting", "none") + function_context.get_job_parameter("absent", " ")
        self.calls = function_context.get_metric_group().add_group("own").counter("calls")

    def eval(self, name):
        self.calls.inc()
        return self.greeting + name

    def close(self):
        logging.info("closed after %d calls", self.calls.get_count())


@udtf(result_types=[STRING, INT])
def pieces(text, separator):
    if text and separator in text:
        for piece in text.split(separator):
            yield piece, len(piece)


class Upto(TableFunction):
    def eval(self, end):
        return [None] if end is None else range(2, end + 1)


class WeightedAvg(AggregateFunction):
    def create_accumulator(self):
        return Row(0, 0)

    def accumulate(self, sums, value, weight):
        self.merge(sums, [(value * (weight or 0), weight or 0)])

    def retract(self, sums, value, weight):
        self.accumulate(sums, value, -(weight or 0))

    def merge(self, sums, others):
        for total, weights in others:
            sums[0] += total
            sums[1] += weights

    def get_value(self, sums):
        return sums[0] // sums[1] if sums[1] else None

    def get_result_type(self):
        return "BIGINT"

    def get_accumulator_type(self):
        return "ROW<f0 BIGINT, f1 BIGINT>"


class Sorted(AggregateFunction):
    def create_accumulator(self):
        return ListView()

    def accumulate(self, values, value):
        values.add(-1 if value is None else value)

    def get_value(self, values):
        return sorted(values.get())


class Tally(AggregateFunction):
    def create_accumulator(self):
        return MapView()

    def accumulate(self, counts, word, more=1):
        if word is not None:
            counts.put(word, more + (counts.get(word) if counts.contains(word) else 0))

    def retract(self, counts, word):
        self.accumulate(counts, word, -1)

    def get_value(self, counts):
        return {word: count for word, count in counts.items() if count}


greet = udf(Greet(), result_type=STRING)
inverse = udf(lambda x: 100 // x, INT, INT.not_null())
lengths = udf(lambda words: {word: [len(word)] for word in words if word}, result_type=DataTypes.MAP(STRING, DataTypes.ARRAY(INT)))
upto = udtf(Upto(), result_types=INT)
weightedavg = udaf(WeightedAvg())
sortedlist = udaf(Sorted(), result_type=DataTypes.ARRAY(BIGINT), accumulator_type=DataTypes.LIST_VIEW(BIGINT))
tally = udaf(Tally(), result_type=DataTypes.MAP(STRING, INT), accumulator_type=DataTypes.MAP_VIEW(STRING, INT))
spread = udaf(lambda values: values.max() - values.min(), result_type=BIGINT, func_type="pandas")
runnerup = udaf(lambda values: values[values < values.max()].max(), result_type=BIGINT, func_type="pandas")
