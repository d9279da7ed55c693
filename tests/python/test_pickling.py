"""The pickler of keyed state must store what pickle stores, without slowing down the objects."""

import gc
import importlib
import pickle
import random
import sys

import pytest
from effort import long_only
from wheels import installed

from weir._state_encoding.pickling import StatePickler


def dumped(value):
    return StatePickler().begin_write_back()(value)


class Node:
    def __init__(self, weight):
        self.weight = weight


def test_pickling_replaces_only_dicts_that_have_no_other_owner():
    nodes = list(map(Node, range(100)))
    shared, address = vars(nodes[0]), id(vars(nodes[1]))
    for value in nodes, [*nodes, lambda: 0]:
        assert [node.weight for node in pickle.loads(dumped(value))[:100]] == list(range(100))
    assert vars(nodes[0]) is shared
    assert (id(vars(nodes[1])) != address) == (sys.version_info < (3, 13))


class Linked:
    def __init__(self, weight, other):
        self.weight, self.other = weight, other


class WithDefault(Linked):
    weight = None


class WithSlot(Linked):
    __slots__ = ("extra",)


class WithFallback(Linked):
    def __getattr__(self, name):
        if name != "weight":
            raise AttributeError(name)


class WithGetstate(Linked):
    def __getstate__(self):
        return {**vars(self), "address": id(self)}


class WithItems(Linked, list):
    pass


@pytest.mark.parametrize("kind", [Linked, WithDefault, WithSlot, WithFallback, WithGetstate, WithItems])
def test_objects_that_differ_from_the_first_ones_are_stored_as_pickle_stores_them(kind):
    chance = random.Random(1)
    nodes = [kind(number, None) for number in range(400)]
    for number, node in enumerate(nodes):
        node.other = chance.choice(nodes[: number + 1])
        if number > 50 and chance.random() < 0.3:
            del node.weight
        if number > 50 and chance.random() < 0.3:
            node.extra = number
        if kind is WithItems:
            node.append(number)

    def described(pickled):
        loaded = pickle.loads(pickled)
        numbers = {id(node): number for number, node in enumerate(loaded)}
        return [
            (type(node), vars(node) | {"other": numbers[id(node.other)]}, getattr(node, "extra", None), kind is WithItems and node[:])
            for node in loaded
        ]

    assert described(dumped(nodes)) == described(pickle.dumps(nodes))


@pytest.mark.skipif(sys.version_info >= (3, 13), reason="pickle does not slow down objects in this version")
def test_attributes_stay_inline_through_many_checkpoints():
    nodes, pickler = [Linked(number, None) for number in range(100)], StatePickler()
    for _ in range(30):
        pickler.begin_write_back()(nodes)
    assert 99 in gc.get_referents(nodes[-1])


@long_only
def test_a_river_model_scores_the_same_after_a_restore(monkeypatch):
    monkeypatch.setattr(sys, "path", [*sys.path, str(installed(f"river-0.27.0-{sys.implementation.cache_tag}", ["river==0.27.0"]))])
    model = importlib.import_module("river.anomaly").HalfSpaceTrees(seed=1)
    chance = random.Random(1)
    points = [{"cpu": chance.random()} for _ in range(600)]
    for point in points:
        model.learn_one(point)
    restored = pickle.loads(dumped(model))
    assert list(map(restored.score_one, points)) == list(map(model.score_one, points))
