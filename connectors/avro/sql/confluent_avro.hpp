// The format avro-confluent: Weir's Avro codec, with Flink's options and with the schema that Flink makes of a table's columns.
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/tcp_socket.hpp>
#include <weir/tables/table_format.hpp>

namespace weir::rows {

/// A decoder that may have to ask a server first.
class WaitingDecoder : public RowDecoder {
 public:
  /// As in CodecParser: decode() of this message comes next.
  virtual bool ready(std::string_view message) = 0;
};

/// An encoder that must ask a server first; see CodecEncoder.
class WaitingEncoder : public RowEncoder {
 public:
  virtual void prepare(const StopSignal& stop) = 0;
  virtual bool ready() const = 0;
};

/// Makes the decoders of one task. `place` is what errors call the partition or queue.
using MakeDecoder = std::function<std::unique_ptr<RowDecoder>(const std::string& place, const std::string& topic)>;

/// A value.
class ConfluentAvro {
 public:
  static OptionRules options();

  /// The options are without their prefix. Throws TableError, also for a type that Avro lacks.
  ConfluentAvro(TableOptions options, MessagePart part, Fields fields);

  /// Where a sink has several topics. Throws TableError unless one subject is named for them all.
  void require_subject() const { options_.required("subject"); }

  /// These read secrets. The first borrows the context.
  MakeDecoder decoders(const std::vector<FieldPath>& columns, OperatorContext& context) const;
  std::unique_ptr<WaitingEncoder> encoder(const std::string& topic) const;

 private:
  SharedCodec codec() const;

  TableOptions options_;
  MessagePart part_;
  Fields fields_;
  std::string schema_;  // that a sink writes by
};

}  // namespace weir::rows
