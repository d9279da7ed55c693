#include <weir/kafka/ordered_replay.hpp>

#include <weir/base/clock.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/kafka/marker_topic.hpp>

namespace weir::kafka {
namespace {

class OrderedReplay final : public Publisher {
 public:
  OrderedReplay(std::unique_ptr<Publisher> plain, KafkaWriting writing, PublisherContext context)
      : plain_(std::move(plain)), writing_(std::move(writing)), context_(std::move(context)) {}

  /// A parcel that an earlier attempt has marked is skipped, because the other tasks no longer wait for it.
  std::uint64_t publish(const Parcel& parcel) override {
    const bool is_restored = parcel.lane != context_.lanes.back();
    if (is_restored && marker_of(parcel.lane) >= parcel.number) {
      refusals_ = markers_.refusals_of(parcel.lane);
      return markers_.numbers[parcel.lane];
    }
    const std::uint64_t number = plain_->publish(parcel);
    refusals_ = plain_->take_refusals();
    if (is_restored) with_markers([&] { write_markers(writing_, markers_.advance(parcel, refusals_), context_); });
    return number;
  }

  bool has_reached(const std::string& lane, std::uint64_t number) override {
    if (marker_of(lane) >= number || !has_markers_) return true;
    if (steady_now() < deadline_) return false;
    warn_of_order("another task has not sent them within " + to_text(kRestoredLaneTimeout));
    return true;
  }

  std::vector<Refusal> take_refusals() override { return std::exchange(refusals_, {}); }
  std::string peer() const override { return plain_->peer(); }

 private:
  std::uint64_t marker_of(const std::string& lane) {
    with_markers([&] { markers_ = read_markers(writing_, {lane}, context_.stop); });
    return markers_.numbers[lane];
  }

  /// A sink that may not use the topic continues without it.
  void with_markers(const std::function<void()>& work) try {
    if (!has_markers_) return;
    if (!std::exchange(has_checked_topic_, true)) {
      KafkaClient client(KafkaClient::Role::Writer, writing_.cluster, {{"allow.auto.create.topics", "false"}});
      require_marker_topic(client, writing_, context_.sink);
    }
    work();
  } catch (const PermanentFailure& failure) {
    has_markers_ = false;
    warn_of_order(failure.what());
  }

  void warn_of_order(const std::string& why) const {
    warn(context_.sink, "messages from before the rescale may overwrite newer ones: " + why);
  }

  const std::unique_ptr<Publisher> plain_;
  const KafkaWriting writing_;
  const PublisherContext context_;
  const ProcessingTime deadline_ = steady_now() + kRestoredLaneTimeout;
  bool has_checked_topic_ = false;
  bool has_markers_ = true;
  Markers markers_;
  std::vector<Refusal> refusals_;
};

}  // namespace

std::unique_ptr<Publisher> with_ordered_replay(std::unique_ptr<Publisher> plain, const KafkaWriting& writing,
                                               const PublisherContext& context) {
  if (!context.is_redistributed) return plain;
  return std::make_unique<OrderedReplay>(std::move(plain), writing, context);
}

}  // namespace weir::kafka
