#include <weir/queues/queue_output.hpp>

#include <chrono>

#include <weir/connectors/staged_fields.hpp>

namespace weir {
namespace {

/// How far a parcel has got. It outlasts failures: were the whole parcel sent again each time, a short queue would never take its end.
struct Sending {
  std::string lane;
  std::uint64_t after = 0;
  std::size_t confirmed = 0;  // messages
  std::size_t sent = 0;
  std::unique_ptr<QueueOutput> busy = nullptr;  // the connection that has those in between
  std::size_t suspects = 0;                     // messages that go one at a time, since the server has refused one of them
  std::vector<Refusal> refusals = {};
};

struct StagedMessage {
  std::size_t offset = 0;  // in its parcel
  std::string_view topic;
  std::string_view payload;
};

std::vector<StagedMessage> staged_messages(std::string_view rows) {
  std::vector<StagedMessage> messages;
  for (StagedFields fields(rows); !fields.empty();) messages.push_back({rows.size() - fields.bytes_left(), fields.field(), fields.field()});
  return messages;
}

std::string describe_message(std::string_view rows, const std::string& /*layout*/) {
  StagedFields fields(rows);
  std::string json = R"({"topic":)";
  append_json_bytes(json, fields.field());
  append_json_bytes(json += R"(,"payload":)", fields.field());
  return json + "}";
}

class ConfirmedPublisher final : public Publisher {
  using Clock = std::chrono::steady_clock;

 public:
  ConfirmedPublisher(ConnectQueueOutput connect, Sending& sending, const StopSignal& stop)
      : connect_(std::move(connect)), sending_(sending), stop_(stop), output_(std::move(sending.busy)) {
    if (!output_) reconnect();
  }

  std::uint64_t publish(const Parcel& parcel) override {
    if (parcel.lane != sending_.lane || parcel.after != sending_.after) sending_ = {parcel.lane, parcel.after};
    if (Clock::now() - used_ > output_->idle_limit()) reconnect();
    const std::vector<StagedMessage> messages = staged_messages(parcel.rows);
    while (sending_.confirmed < messages.size()) {
      try {
        step(parcel, messages);
      } catch (const ServerBusy&) {
        sending_.busy = std::move(output_);
        throw;
      } catch (const MessageRefused& refused) {
        if (sending_.sent == sending_.confirmed) throw;
        if (sending_.sent - sending_.confirmed > 1) sending_.suspects = sending_.sent;
        else blame(parcel, messages[sending_.confirmed], refused);
        reconnect();
      }
    }
    used_ = Clock::now();
    return parcel.number;
  }

  std::vector<Refusal> take_refusals() override { return std::exchange(sending_.refusals, {}); }
  std::string peer() const override { return output_->peer(); }

 private:
  void reconnect() {
    sending_.sent = sending_.confirmed;
    output_ = connect_(stop_);
  }

  /// Sends a message, or waits for confirmations.
  void step(const Parcel& parcel, const std::vector<StagedMessage>& messages) {
    const bool may_send = sending_.confirmed >= sending_.suspects || sending_.sent == sending_.confirmed;
    if (sending_.sent < messages.size() && may_send && output_->has_room()) {
      output_->send(messages[sending_.sent].topic, messages[sending_.sent].payload);
      ++sending_.sent;
      return;
    }
    const std::size_t settled = output_->await_confirmations();
    for (RefusedMessage& refused : output_->take_refused())
      sending_.refusals.push_back(
          leave_out(parcel, messages.at(sending_.confirmed + refused.index).offset, {{}, std::move(refused.reason)}));
    sending_.confirmed += settled;
  }

  void blame(const Parcel& parcel, const StagedMessage& message, const MessageRefused& refused) {
    sending_.refusals.push_back(leave_out(parcel, message.offset, {{}, refused.what()}));
    ++sending_.confirmed;
  }

  const ConnectQueueOutput connect_;
  Sending& sending_;
  const StopSignal& stop_;
  std::unique_ptr<QueueOutput> output_;
  Clock::time_point used_ = Clock::now();
};

}  // namespace

messaging::SharedEncoder payload_encoder(const std::string& topic, const QueueRecord& record) {
  return make_encoder({topic, *record.value.type}, record.format, record.codec);
}

StageMessage message_stager(std::string topic, const QueueRecord& record, messaging::SharedEncoder encoder) {
  if (!encoder) encoder = std::make_shared<MessageEncoder>(*record.value.type, record.format);
  return [topic = std::move(topic), record, encoder = std::move(encoder)](std::string& rows, const void* whole) {
    stage_field_by(rows, [&] { rows.append(topic).append(record.topic ? record.topic->type->text(record.topic->of(whole)) : ""); });
    stage_field_by(rows, [&] { encoder->append(rows, record.value.of(whole)); });
  };
}

StagingOptions confirmed_staging(QueueWriting writing) {
  auto check_start = [connect = writing.connect](const StartCheck&, const StopSignal& stop) { connect(stop); };
  // The copies of this function own what its publishers borrow, one after the other.
  auto connect = [connect = std::move(writing.connect), sending = std::make_shared<Sending>()](const PublisherContext& context) {
    return std::make_unique<ConfirmedPublisher>(connect, *sending, context.stop);
  };
  if (!writing.record.topic) writing.check_topic(writing.topic);
  auto check = [check_topic = std::move(writing.check_topic)](std::string_view row) -> std::optional<RowFault> {
    try {
      check_topic(StagedFields(row).field());
      return std::nullopt;
    } catch (const PermanentFailure& failure) {
      return RowFault{"topic", failure.what()};
    }
  };
  const messaging::SharedEncoder encoder = payload_encoder(writing.topic, writing.record);
  StagingOptions options{.encode = message_stager(writing.topic, writing.record, encoder),
                         .connect = std::move(connect),
                         .buffer_bytes = writing.buffer_bytes,
                         .errors = std::move(writing.errors),
                         .place = std::move(writing.place),
                         .describe = describe_message,
                         .check = std::move(check),
                         .check_start = std::move(check_start)};
  await_encoder(options, encoder);
  return options;
}

}  // namespace weir
