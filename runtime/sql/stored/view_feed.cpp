#include <weir/sql/view_feed.hpp>

#include <algorithm>

#include <weir/rows/packed_rows.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/sql/stored_catalog.hpp>

namespace weir::sql {
namespace {

constexpr Duration kLongestFeedPause{60'000};  // a reply wakes the task
constexpr Duration kFeedReconnectPause{200};

}  // namespace

PackedProjection::PackedProjection(rows::Fields from, const rows::Fields& to)
    : from_(std::move(from)), values_(from_.size() + 1, std::string_view("\0", 1)) {
  for (const rows::Field& wanted : to) {
    const auto found = std::ranges::find_if(from_, [&](const rows::Field& field) {
      return field.name == wanted.name && catalog_column("", field.type.or_null()) == catalog_column("", wanted.type.or_null());
    });
    if (found == from_.end()) missing_ = wanted.name;
    sources_.push_back(static_cast<std::size_t>(found - from_.begin()));
  }
}

std::string PackedProjection::take(std::string_view& bytes) {
  for (std::size_t i = 0; i < from_.size(); ++i) values_[i] = rows::take_value(bytes, from_[i].type);
  std::string row;
  for (const std::size_t source : sources_) row += values_[source];
  return row;
}

/// A closed connection loses only the checkpoint that was being collected.
std::optional<std::string> ViewFeed::receive() {
  const bool is_new = !node_;
  if (is_new) node_ = NodeSocket::connect();
  if (!node_) throw Failure("cannot reach the node to read the materialized view '" + view_.name + "'");
  try {
    if (is_new) node_->send("V" + std::to_string(view_.job) + " " + position_ + " " + view_.name);
    std::optional<std::string> reply = node_->receive(Duration(0));
    if (is_new) watch_.emplace(node_->descriptor(), waker_);
    if (!reply) watch_->wake_once();
    pause_ = reply ? Duration(0) : kLongestFeedPause;
    return reply;
  } catch (const Failure&) {
    watch_.reset();
    node_.reset();
    collected_ = {};
    pause_ = kFeedReconnectPause;
    return std::nullopt;
  }
}

std::optional<ViewFeed::Update> ViewFeed::poll() {
  const std::optional<std::string> reply = receive();
  if (!reply) return std::nullopt;
  const char kind = reply->front();
  std::string_view body = std::string_view(*reply).substr(1);
  if (kind == 'W') wait_.begin("cannot read the materialized view '" + view_.name + "': " + std::string(body));
  else wait_.end();
  if (kind == 'F') {
    if (const auto& missing = projection_.emplace(rows::unpacked_columns(body), view_.columns).missing()) {
      throw PermanentFailure("column '" + *missing + "' of the materialized view '" + view_.name +
                             "' was dropped or has another type; upgrade this job, or restore the column");
    }
  }
  if (kind == 'R') collected_ = {.is_snapshot = true};
  while (kind == 'C' && !body.empty()) {
    const auto count = static_cast<std::int64_t>(rows::unpack_integer(body));
    collected_.rows[projection_.value().take(body)] += count;
  }
  if (kind != 'P') return std::nullopt;
  collected_.position = position_ = body;
  return std::exchange(collected_, {});
}

}  // namespace weir::sql
