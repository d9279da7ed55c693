"""Kafka's sources and sinks, as tables of the connector kafka. Each is its own builder."""

import dataclasses
import enum
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple, Self

from weir._flink.api import Api, OwnBuilder, unsupported
from weir._flink.common.configuration import text_of
from weir._flink.common.serialization import DeserializationSchema, SerializationSchema
from weir._flink.common.typeinfo import TypeInformation
from weir._flink.datastream.connectors.tables import DeliveryGuarantee, Sink, Source, sink_table, source_table
from weir._flink.datastream.graph import SinkTable, SourceTable
from weir.column_types import Instant, type_of

KafkaOffsetResetStrategy = enum.Enum("KafkaOffsetResetStrategy", "LATEST EARLIEST NONE", start=0)


class KafkaTopicPartition(NamedTuple):
    topic: str
    partition: int


class KafkaOffsetsInitializer(Api):
    def __init__(self, mode: str, reset: KafkaOffsetResetStrategy, **details: str) -> None:
        self._options = {"mode": mode} | {name.replace("_", "-"): value for name, value in details.items()}
        self._reset = reset.name.lower()

    @staticmethod
    def earliest() -> "KafkaOffsetsInitializer":
        return KafkaOffsetsInitializer("earliest-offset", KafkaOffsetResetStrategy.EARLIEST)

    @staticmethod
    def latest() -> "KafkaOffsetsInitializer":
        return KafkaOffsetsInitializer("latest-offset", KafkaOffsetResetStrategy.LATEST)

    @staticmethod
    def committed_offsets(offset_reset_strategy: KafkaOffsetResetStrategy = KafkaOffsetResetStrategy.NONE) -> "KafkaOffsetsInitializer":
        return KafkaOffsetsInitializer("group-offsets", offset_reset_strategy)

    @staticmethod
    def timestamp(timestamp: int) -> "KafkaOffsetsInitializer":
        return KafkaOffsetsInitializer("timestamp", KafkaOffsetResetStrategy.LATEST, timestamp_millis=str(timestamp))

    @staticmethod
    def offsets(
        offsets: Mapping[KafkaTopicPartition, int], offset_reset_strategy: KafkaOffsetResetStrategy = KafkaOffsetResetStrategy.EARLIEST
    ) -> "KafkaOffsetsInitializer":
        if len({each.topic for each in offsets}) > 1:
            raise unsupported("specific offsets for several topics", "read each topic with its own source, and use union()")
        listed = ";".join(f"partition:{each.partition},offset:{offset}" for each, offset in offsets.items())
        return KafkaOffsetsInitializer("specific-offsets", offset_reset_strategy, specific_offsets=listed)


class _Client(OwnBuilder):
    def __init__(self) -> None:
        self._options = {"connector": "kafka"}

    @classmethod
    def builder(cls) -> Self:
        return cls()

    def _set(self, key: str, value: object) -> Self:
        self._options[key] = text_of(value)
        return self

    def set_property(self, key: str, value: object) -> Self:
        return self._set(f"properties.{key}", value)

    def set_properties(self, props: Mapping[str, object]) -> Self:
        for key, value in props.items():
            self.set_property(key, value)
        return self

    def set_bootstrap_servers(self, bootstrap_servers: str) -> Self:
        return self.set_property("bootstrap.servers", bootstrap_servers)


class KafkaSource(Source, _Client):
    _alternatives = {"set_partitions": "read the whole topics with set_topics()"}  # noqa: RUF012
    _schema = DeserializationSchema()
    _start = KafkaOffsetsInitializer.earliest()
    _stop: KafkaOffsetsInitializer | None = None
    _is_bounded = False

    def set_group_id(self, group_id: str) -> Self:
        return self.set_property("group.id", group_id)

    def set_client_id_prefix(self, prefix: str) -> Self:
        return self.set_property("client.id", prefix)

    def set_topics(self, *topics: str) -> Self:
        return self._set("topic", ";".join(topics))

    def set_topic_pattern(self, topic_pattern: str) -> Self:
        return self._set("topic-pattern", topic_pattern)

    def set_value_only_deserializer(self, deserialization_schema: DeserializationSchema) -> Self:
        self._schema = deserialization_schema
        return self

    def set_starting_offsets(self, starting_offsets_initializer: KafkaOffsetsInitializer) -> Self:
        self._start = starting_offsets_initializer
        return self

    def set_bounded(self, stopping_offsets_initializer: KafkaOffsetsInitializer) -> Self:
        self._stop, self._is_bounded = stopping_offsets_initializer, True
        return self

    def set_unbounded(self, stopping_offsets_initializer: KafkaOffsetsInitializer) -> Self:
        self._stop, self._is_bounded = stopping_offsets_initializer, False
        return self

    def _reset(self) -> str:
        return self._start._reset

    def _tables(self) -> list[SourceTable]:
        options = self._options | {"properties.auto.offset.reset": self._reset()}
        options |= {f"scan.startup.{key}": value for key, value in self._start._options.items()}
        options |= {f"scan.bounded.{key}": value for key, value in self._stop._options.items()} if self._stop else {}
        table = source_table(self._schema._reading(), options, is_bounded=self._is_bounded)
        columns = {**table.columns, "time": "TIMESTAMP_LTZ(3) METADATA FROM 'timestamp' VIRTUAL"}
        return [dataclasses.replace(table, columns=columns, names={**table.names, "time": "kafka_time"})]


class FlinkKafkaConsumer(KafkaSource):
    _tuning = ("disable_filter_restored_partitions_with_subscribed_topics",)

    def __init__(self, topics: str | list[str], deserialization_schema: DeserializationSchema, properties: Mapping[str, object]) -> None:
        super().__init__()
        self.set_topics(*([topics] if isinstance(topics, str) else topics)).set_properties(properties)
        self.set_value_only_deserializer(deserialization_schema).set_start_from_group_offsets()

    def _reset(self) -> str:
        return self._options.get("properties.auto.offset.reset", "latest")

    def set_start_from_earliest(self) -> Self:
        return self.set_starting_offsets(KafkaOffsetsInitializer.earliest())

    def set_start_from_latest(self) -> Self:
        return self.set_starting_offsets(KafkaOffsetsInitializer.latest())

    def set_start_from_group_offsets(self) -> Self:
        return self.set_starting_offsets(KafkaOffsetsInitializer.committed_offsets())

    def set_start_from_timestamp(self, startup_offsets_timestamp: int) -> Self:
        return self.set_starting_offsets(KafkaOffsetsInitializer.timestamp(startup_offsets_timestamp))

    def set_commit_offsets_on_checkpoints(self, commit_on_checkpoints: bool) -> Self:
        return self.set_property("commit.offsets.on.checkpoint", commit_on_checkpoints)

    def get_produced_type(self) -> TypeInformation:
        return self._schema._reading().type


class KafkaTopicSelector:
    def apply(self, data: Any) -> str:
        raise NotImplementedError(f"{type(self).__name__} must define apply()")


class KafkaRecordSerializationSchema(_Client):
    _value = SerializationSchema()
    _key: SerializationSchema | None = None
    _selector: Any = None

    def set_topic(self, topic: str) -> Self:
        return self._set("topic", topic)

    def set_topic_selector(self, topic_selector: Any) -> Self:
        self._selector = topic_selector.apply if isinstance(topic_selector, KafkaTopicSelector) else topic_selector
        return self._set("topic-pattern", ".*")

    def set_key_serialization_schema(self, key_serialization_schema: SerializationSchema) -> Self:
        self._key = key_serialization_schema
        return self

    def set_value_serialization_schema(self, value_serialization_schema: SerializationSchema) -> Self:
        self._value = value_serialization_schema
        return self


class KafkaSink(Sink, _Client):
    _record = KafkaRecordSerializationSchema()
    _writes_timestamps = True

    def set_delivery_guarantee(self, delivery_guarantee: DeliveryGuarantee) -> Self:
        return self._set("sink.delivery-guarantee", delivery_guarantee.name.lower().replace("_", "-"))

    def set_transactional_id_prefix(self, transactional_id_prefix: str) -> Self:
        return self._set("sink.transactional-id-prefix", transactional_id_prefix)

    def set_record_serializer(self, record_serializer: KafkaRecordSerializationSchema) -> Self:
        self._record = record_serializer
        return self

    def _table(self, type_: TypeInformation) -> SinkTable:
        table = sink_table(self._record._value._writing(type_), self._options | self._record._options)
        if self._record._key:
            if not (encode := self._record._key._writing(type_).convert):
                raise unsupported("this schema for the key of a Kafka message", "use SimpleStringSchema or JsonRowSerializationSchema")
            options = {**table.options, "key.format": "raw", "key.fields": "kafka_key", "value.fields-include": "EXCEPT_KEY"}
            table = dataclasses.replace(_with_column(table, "key", bytes, lambda element, _: encode(element)), options=options)
        if select := self._record._selector:
            table = _with_column(table, "topic", str, lambda element, _: select(element), "topic")
        if self._writes_timestamps:
            table = _with_column(table, "time", Instant, lambda _, time: time if time >= 0 else None, "timestamp")
        return table


def _with_column(table: SinkTable, name: str, type_: Any, value_of: Callable[[Any, int], Any], metadata_key: str = "") -> SinkTable:
    values_of = table.convert
    return dataclasses.replace(
        table,
        columns=table.columns | {name: type_of(type_)},
        convert=lambda element, time: (*values_of(element, time), value_of(element, time)),
        names={**table.names, name: f"kafka_{name}"},
        metadata={**table.metadata, **({name: metadata_key} if metadata_key else {})},
    )


class FlinkKafkaProducer(KafkaSink):
    _tuning = ("set_flush_on_checkpoint", "set_log_failures_only", "ignore_failures_after_transaction_timeout")
    _writes_timestamps = False

    def __init__(
        self,
        topic: str,
        serialization_schema: SerializationSchema,
        producer_config: Mapping[str, object],
        kafka_producer_pool_size: int = 5,
        semantic: DeliveryGuarantee = DeliveryGuarantee.AT_LEAST_ONCE,
    ) -> None:
        super().__init__()
        self.set_record_serializer(KafkaRecordSerializationSchema().set_topic(topic).set_value_serialization_schema(serialization_schema))
        self.set_properties(producer_config).set_delivery_guarantee(semantic)._set("sink.partitioner", "fixed")

    def set_write_timestamp_to_kafka(self, write_timestamp_to_kafka: bool) -> None:
        self._writes_timestamps = write_timestamp_to_kafka
