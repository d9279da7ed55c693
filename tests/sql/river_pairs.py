"""Each learner as Weir's SQL calls it and as River has it, and streams of several shapes to give to both."""

import csv
import math
import random
from collections.abc import Callable
from dataclasses import dataclass

from model_libraries import library

COLUMNS = "n INT, k INT, {features}, colour STRING, y DOUBLE, late BOOLEAN, grade STRING, person INT, thing STRING, stars DOUBLE"


def drifting(draw, n, rows):
    """Numbers of several distributions, whose meaning turns round half way."""
    x = [draw.gauss(0, 1), draw.gauss(2, 3), draw.random(), float(draw.randrange(5)), draw.expovariate(1)]
    return x, (-1 if n > rows // 2 else 1) * (1.5 * x[0] - 0.5 * x[1]) + 2 * x[2] + draw.gauss(0, 0.3)


def unlike_units(draw, n, rows):
    """Huge and tiny numbers, long tails, and a constant."""
    x = [draw.gauss(5e6, 1e6), draw.gauss(0, 1e-5), draw.lognormvariate(0, 1.5), 7.0]
    return x, (x[0] - 5e6) / 1e6 + x[1] * 1e5 + math.log(x[2]) + 3 * (n > rows // 3)


def whole_numbers(draw, n, rows):
    """Few different values, and so many ties."""
    x = [float(draw.randrange(2)), float(draw.randrange(3)), float(draw.randrange(24))]
    return x, float((x[0] != x[1] % 2) * 2 - 1 + (x[2] > 17) + (draw.random() < 0.05) + (n // (rows // 4)) % 2)


def waves(draw, n, _rows):
    """One feature, which depends on the rows before."""
    x = [math.sin(n / 90) + draw.gauss(0, 0.1)]
    return x, 3 * x[0] ** 2 - 1 + draw.gauss(0, 0.2)


def rare(draw, _n, _rows):
    """Many features, of which most mean nothing, and a class that is seldom."""
    x = [draw.random() for _ in range(12)]
    return x, 9 * x[0] * x[1] - 7 + draw.gauss(0, 0.2)


SHAPES = (drifting, unlike_units, whole_numbers, waves, rare)


@dataclass
class Row:
    n: int
    k: int
    x: dict
    colour: str
    y: float
    late: bool
    grade: str
    person: int
    thing: str
    stars: float


class Stream:
    def __init__(self, shape, seed, rows, keys=7):
        draw = random.Random(f"{shape.__name__} {seed}")
        self.rows = []
        for n in range(rows):
            x, y = shape(draw, n, rows)
            colour = "red" if y + draw.gauss(0, 2) > 1 else draw.choice(["green", "blue", "grey"])
            grade = "dbeac"[min(max(round(y / 1.5) + 2, 0), 4)]
            person, thing = draw.randrange(rows // 20), int(draw.paretovariate(0.7)) % 500
            stars = 1.0 + (person % 3 * (thing % 2) + thing % 3 + (y > 0)) % 5
            self.rows.append(Row(n, draw.randrange(keys), dict(enumerate(x)), colour, y, y > 0, grade, person, f"item {thing}", stars))
        self.features = [f"x{i}" for i in self.rows[0].x]
        self.ranges = [(min(row.x[i] for row in self.rows) - 1e-6, max(row.x[i] for row in self.rows) + 1e-6) for i in self.rows[0].x]

    def table(self, file):
        """Writes the rows, and returns the definition of a table t of them."""
        with open(file, "w", newline="") as out:
            csv.writer(out).writerows([row.n, row.k, *row.x.values(), *list(vars(row).values())[3:]] for row in self.rows)
        columns = COLUMNS.format(features=", ".join(f"{name} DOUBLE" for name in self.features))
        return f"""CREATE TABLE t ({columns}, ts AS TO_TIMESTAMP_LTZ(n, 3), WATERMARK FOR ts AS ts - INTERVAL '0.01' SECOND)
                   WITH ('connector' = 'filesystem', 'path' = '{file}', 'format' = 'csv');\n"""

    def descriptor(self, *more):
        return f"DESCRIPTOR({', '.join([*self.features, *more])})"


@dataclass
class Pair:
    function: str
    arguments: str
    answer: str  # an ARRAY of numbers, made of the function's columns
    river: Callable  # makes a learner: a function that answers a row with those numbers, and then learns it

    def query(self, table="t"):
        return f"SELECT n, {self.answer} AS answer FROM {self.function}(TABLE {table}, {self.arguments})"

    def rivers_answers(self, rows):
        return list(map(self.river(), rows))


def river(module):
    return library(f"river.{module}")


def named(options):
    return "".join(f", {name} => {value}" for name, value in options.items())


def scaled(model):
    return river("preprocessing").StandardScaler() | model


def supervised(make, features, label, answer):
    def learner():
        model = make()

        def each(row):
            x = features(row)
            said = answer(model, x)
            model.learn_one(x, getattr(row, label))
            return said

        return each

    return learner


def unsupervised(make, answer):
    def learner():
        model = make()

        def each(row):
            said = answer(model, row.x)
            model.learn_one(row.x)
            return said

        return each

    return learner


def numbers(row):
    return row.x


def standard_scaler(stream):
    learner = unsupervised(river("preprocessing").StandardScaler, lambda model, x: list(model.transform_one(x).values()))
    return Pair("STANDARD_SCALER", stream.descriptor(), "scaled", learner)


def regression(kind, options):
    descent = river("optim").SGD(options.get("rate", 0.01))
    model = getattr(river("linear_model"), kind)(descent, l2=options.get("l2", 0), intercept_lr=options.get("intercept_rate", 0.01))
    return scaled(model) if options.get("scale", True) else model


def linear_regression(stream, **options):
    learner = supervised(lambda: regression("LinearRegression", options), numbers, "y", lambda model, x: [model.predict_one(x)])
    return Pair("LINEAR_REGRESSION", f"{stream.descriptor()}, DESCRIPTOR(y){named(options)}", "ARRAY[prediction]", learner)


def logistic_regression(stream, **options):
    def answer(model, x):
        return [model.predict_proba_one(x)[True]]

    learner = supervised(lambda: regression("LogisticRegression", options), numbers, "late", answer)
    return Pair("LOGISTIC_REGRESSION", f"{stream.descriptor()}, DESCRIPTOR(late){named(options)}", "ARRAY[probability]", learner)


def regression_by_text(_stream):
    """A text is a feature of 1 for each of its values."""
    make = river("linear_model").LinearRegression
    learner = supervised(make, lambda row: {row.colour: 1, row.thing: 1}, "y", lambda model, x: [model.predict_one(x)])
    return Pair("LINEAR_REGRESSION", "DESCRIPTOR(colour, thing), DESCRIPTOR(y)", "ARRAY[prediction]", learner)


def k_means(stream, **options):
    def make():
        model = river("cluster").KMeans(options.get("clusters", 5), halflife=options.get("rate", 0.05), seed=options.get("seed", 0))
        return scaled(model) if options.get("scale", True) else model

    learner = unsupervised(make, lambda model, x: [model.predict_one(x)])
    return Pair("K_MEANS", stream.descriptor() + named(options), "ARRAY[cluster]", learner)


def use_the_c_librarys_erf():
    """River's own differs in the last bit for some arguments, which can move a split by a row. This reaches only its tree in Python."""
    river("proba").Gaussian.cdf = lambda bell, x: (1 + math.erf((x - bell.mu) / bell.sigma / math.sqrt(2))) / 2 if bell.sigma else 0


def hoeffding_tree(stream, label="late", texts=(), **options):
    """With texts, River runs its tree in Python, and otherwise the one in Rust."""
    classes = sorted({getattr(row, label) for row in stream.rows})

    def make():
        return river("tree").HoeffdingTreeClassifier(**options, nominal_attributes=list(texts), binary_split=bool(texts))

    def answer(model, x):
        probabilities = model.predict_proba_one(x)
        return [probabilities.get(each, 0) for each in classes]

    features = (lambda row: row.x | {text: getattr(row, text) for text in texts}) if texts else numbers
    each = ", ".join(f"COALESCE(probabilities[{one!r}], 0)" for one in classes)
    arguments = f"{stream.descriptor(*texts)}, DESCRIPTOR({label}){named(options)}"
    return Pair("HOEFFDING_TREE", arguments, f"ARRAY[{each}]", supervised(make, features, label, answer))


def half_space_trees(stream, **options):
    def make():
        settings = {"n_trees" if name == "trees" else name: value for name, value in options.items()}
        return river("anomaly").HalfSpaceTrees(**{"seed": 0, **settings}, limits=dict(enumerate(stream.ranges)))

    ranges = ", ".join(f"ARRAY[{least:.17e}, {most:.17e}]" for least, most in stream.ranges)
    arguments = f"{stream.descriptor()}, ranges => ARRAY[{ranges}]{named(options)}"
    return Pair("HALF_SPACE_TREES", arguments, "ARRAY[COALESCE(score, 0)]", unsupervised(make, lambda model, x: [model.score_one(x)]))


def adwin(_stream, **options):
    def learner():
        model = river("drift").ADWIN(**options)

        def each(row):
            model.update(row.y)
            return [model.drift_detected, model.estimation, model.width]

        return each

    return Pair("ADWIN", f"DESCRIPTOR(y){named(options)}", "ARRAY[IF(drift, 1, 0), window_mean, window_width]", learner)


def matrix_factorization(_stream, **options):
    def learner():
        descent, l2 = river("optim").SGD(options.get("rate", 0.01)), options.get("l2", 0)
        model = river("reco").BiasedMF(options.get("factors", 10), descent, descent, l2_bias=l2, l2_latent=l2, seed=options.get("seed", 0))

        def each(row):
            said = model.predict_one(row.person, row.thing)
            model.learn_one(row.person, row.thing, row.stars)
            return [said]

        return each

    arguments = f"DESCRIPTOR(person), DESCRIPTOR(thing), DESCRIPTOR(stars){named(options)}"
    return Pair("MATRIX_FACTORIZATION", arguments, "ARRAY[prediction]", learner)


LEARNERS = (standard_scaler, linear_regression, logistic_regression, k_means, hoeffding_tree, half_space_trees, adwin, matrix_factorization)
