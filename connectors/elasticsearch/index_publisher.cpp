#include <weir/elasticsearch/index_publisher.hpp>

#include <algorithm>

#include <nlohmann/json.hpp>

#include <weir/elasticsearch/responses.hpp>
#include <weir/elasticsearch/staged_actions.hpp>
#include <weir/encoding/json_strings.hpp>

namespace weir::elasticsearch {
namespace {

struct Marker {
  std::uint64_t number = 0;
  std::vector<Refusal> refusals = {};
};

class IndexPublisher final : public Publisher {
 public:
  IndexPublisher(const IndexTarget& target, const PublisherContext& context)
      : sink_(context.sink),
        generation_(context.generation),
        markers_(target.markers),
        client_(target.cluster, context.stop),
        writer_(client_, target.bulk, context) {
    if (markers_.empty()) return;
    // Reading a marker would fail while another task creates the index.
    if (client_.send("HEAD", markers_path()).status == http::kNotFound) create_markers_index();
    if (generation_.is_known()) write_marker(fence_name(), {generation_.number});
  }

  std::uint64_t publish(const Parcel& parcel) override {
    if (markers_.empty()) {
      refusals_ = writer_.write(parcel);
      return parcel.number;
    }
    Marker marker = read_marker(parcel.lane);
    if (marker.number > parcel.after) {
      refusals_ = std::move(marker.refusals);
      return marker.number;
    }
    if (marker.number < parcel.after) warn_of_lost_rows(sink_, peer());
    refusals_ = writer_.write(parcel, [this] { require_latest_generation(); });
    marker.number = parcel.number;
    std::erase_if(marker.refusals, [&](const Refusal& refusal) { return std::ranges::count(parcel.settled, refusal.after) > 0; });
    marker.refusals.insert(marker.refusals.end(), refusals_.begin(), refusals_.end());
    write_marker(parcel.lane, marker);
    return parcel.number;
  }

  std::vector<Refusal> take_refusals() override { return std::exchange(refusals_, {}); }
  bool has_reached(const std::string& lane, std::uint64_t number) override {
    return markers_.empty() || read_marker(lane).number >= number;
  }
  std::string peer() const override { return client_.peer(); }

 private:
  std::string markers_path() const { return "/" + percent_encoded(markers_); }
  [[noreturn]] void fail(const StoreAnswer& answer) const {
    client_.fail(answer, "access to the index of commit markers, '" + markers_ + "'");
  }

  /// The marker with this name has the latest generation of the job.
  std::string fence_name() const { return "fence-" + std::to_string(generation_.job); }

  /// The server cannot make a bulk request depend on another document, so an old attempt may still complete the request that it has begun.
  void require_latest_generation() {
    if (generation_.is_known() && read_marker(fence_name()).number > generation_.number) throw Superseded(peer());
  }

  /// Servers before Elasticsearch 7.7 have no hidden indexes.
  void create_markers_index() {
    StoreAnswer answer;
    for (const char* const hidden : {R"(,"hidden":true)", ""}) {
      answer = client_.send("PUT", markers_path(),
                            std::string(R"({"settings":{"number_of_shards":1,"auto_expand_replicas":"0-2")") + hidden + "}}");
      if (is_success(answer.status) || outcome_of(answer).type == "resource_already_exists_exception") return;
    }
    fail(answer);
  }

  Marker read_marker(const std::string& lane) {
    const StoreAnswer answer = client_.send("GET", markers_path() + "/_doc/" + lane);
    if (answer.status == http::kNotFound) {
      if (outcome_of(answer).type == "index_not_found_exception") create_markers_index();
      return {};
    }
    if (!is_success(answer.status)) fail(answer);
    try {
      const auto found = nlohmann::json::parse(answer.body);
      return {found.at("_version").get<std::uint64_t>(), refusals_in(found.at("_source").at("rejected").get<std::string>())};
    } catch (const nlohmann::json::exception&) {
      throw PermanentFailure(peer() + " did not send a commit marker; check its address, and that _source is enabled in '" + markers_ +
                             "'");
    }
  }

  void write_marker(const std::string& lane, const Marker& marker) {
    std::string body = R"({"sink":)";
    append_json_text(body, sink_);
    append_json_text(body += R"(,"rejected":)", note_of(marker.refusals));
    const std::string version = "?version_type=external&version=" + std::to_string(marker.number);
    const StoreAnswer answer = client_.send("PUT", markers_path() + "/_doc/" + lane + version, body + "}");
    if (!is_success(answer.status) && answer.status != http::kConflict) fail(answer);
  }

  const std::string sink_;
  const JobGeneration generation_;
  const std::string markers_;
  SearchClient client_;
  BulkWriter writer_;
  std::vector<Refusal> refusals_;
};

}  // namespace

StagingOptions index_staging(const IndexTarget& target, const BadRowOptions& errors) {
  return {.encode = {},
          .connect = [target](const PublisherContext& context) { return std::make_unique<IndexPublisher>(target, context); },
          .errors = errors,
          .place = "index '" + target.index + "'",
          .describe = [](std::string_view rows, const std::string& /*layout*/) { return describe_action(rows); },
          .check = check_action,
          .check_start = [target](const StartCheck&, const StopSignal& stop) { const SearchClient client(target.cluster, stop); }};
}

}  // namespace weir::elasticsearch
