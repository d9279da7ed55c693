// The format avro-confluent: Weir's Avro codec, with Flink's options and with the schema that Flink makes of a table's columns.
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/tcp_socket.hpp>
#include <weir/tables/table_format.hpp>

namespace weir::rows {

class ConfluentAvro final : public PayloadFormat {
 public:
  /// The options are without their prefix. Throws TableError, also for a type that Avro lacks.
  ConfluentAvro(TableOptions options, MessagePart part, Fields fields);

  Facts facts() const override { return {}; }
  void check_reading(const FormatReading& /*reading*/) const override {}
  /// Several topics need one subject for them all.
  void check_writing(const Fields& /*fields*/, const std::string& topic) const override {
    if (topic.empty()) options_.required("subject");
  }
  MakeDecoder decoders(const FormatReading& wanted, OperatorContext& context) const override;
  std::unique_ptr<RowEncoder> topic_encoder(const Fields& fields, const std::string& topic) const override;

 private:
  SharedCodec codec() const;

  TableOptions options_;
  MessagePart part_;
  Fields fields_;
  std::string schema_;  // that a sink writes by
};

}  // namespace weir::rows
