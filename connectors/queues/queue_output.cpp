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
};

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
    try {
      send(StagedFields(parcel.rows));
    } catch (const ServerBusy&) {
      sending_.busy = std::move(output_);
      throw;
    }
    used_ = Clock::now();
    return parcel.number;
  }

 private:
  void reconnect() {
    sending_.sent = sending_.confirmed;
    output_ = connect_(stop_);
  }

  void send(StagedFields rows) {
    for (std::size_t number = 0; !rows.empty(); ++number) {
      const std::string_view topic = rows.field();
      const std::string_view payload = rows.field();
      if (number < sending_.sent) continue;
      while (!output_->has_room()) sending_.confirmed += output_->await_confirmations();
      output_->send(topic, payload);
      ++sending_.sent;
    }
    while (sending_.confirmed < sending_.sent) sending_.confirmed += output_->await_confirmations();
  }

  const ConnectQueueOutput connect_;
  Sending& sending_;
  const StopSignal& stop_;
  std::unique_ptr<QueueOutput> output_;
  Clock::time_point used_ = Clock::now();
};

}  // namespace

StageMessage message_stager(std::string topic, const QueueRecord& record) {
  return [topic = std::move(topic), record, encoder = MessageEncoder(*record.value.type, record.format)](std::string& rows,
                                                                                                         const void* whole) {
    stage_field_by(rows, [&] { rows.append(topic).append(record.topic ? record.topic->type->text(record.topic->of(whole)) : ""); });
    stage_field_by(rows, [&] { encoder.append(rows, record.value.of(whole)); });
  };
}

StagingOptions confirmed_staging(QueueWriting writing) {
  // The copies of this function own what its publishers borrow, one after the other.
  auto connect = [connect = std::move(writing.connect), sending = std::make_shared<Sending>()](const PublisherContext& context) {
    return std::make_unique<ConfirmedPublisher>(connect, *sending, context.stop);
  };
  if (!writing.record.topic) writing.check_topic(writing.topic);
  auto encode = [stage = message_stager(writing.topic, writing.record), check = writing.check_topic](std::string& rows,
                                                                                                     const void* record) {
    const std::size_t begin = rows.size();
    stage(rows, record);
    check(StagedFields(std::string_view(rows).substr(begin)).field());
  };
  return {.encode = std::move(encode), .connect = std::move(connect), .buffer_bytes = writing.buffer_bytes};
}

}  // namespace weir
