#include <weir/dataflow/batch.hpp>

#include <bit>
#include <charconv>
#include <string_view>

namespace weir {

std::vector<BatchPtr> in_parts(BatchPtr batch, std::size_t most) {
  std::vector<std::uint32_t> targets(batch->size());
  for (std::size_t i = 0; i < targets.size(); ++i) targets[i] = static_cast<std::uint32_t>(i / most);
  std::vector<BatchPtr> parts((targets.size() + most - 1) / most);
  if (!parts.empty()) batch->type().scatter(*batch, targets, parts);
  return parts;
}

std::vector<BatchPtr> in_growing_parts(BatchPtr batch, std::size_t first) {
  std::vector<std::uint32_t> targets(batch->size());
  for (std::size_t i = 0; i < targets.size(); ++i) targets[i] = static_cast<std::uint32_t>(std::bit_width(i / first));
  std::vector<BatchPtr> parts(targets.empty() ? 0 : targets.back() + 1);
  if (!parts.empty()) batch->type().scatter(*batch, targets, parts);
  return parts;
}

std::string to_text(const Origin& origin) {
  if (!origin.split) return "unknown position";
  return *origin.split + ":" + std::to_string(origin.position);
}

namespace detail {
namespace {

// A counter for each part lies in memory, where each record waits for the one before it. Those of a few parts fit into one register.
constexpr std::size_t kFewParts = 4;
constexpr unsigned kCounterBits = 16;

// A split's number and watermark are appended to its name, so that stored batches keep the schema that earlier releases gave them.
constexpr std::string_view kSplitNumberTag{"\0number ", 8};
constexpr std::string_view kWatermarkTag{"\0watermark ", 11};

StoredOrigin stored_origin(const Origin& origin) {
  std::string name = origin.split ? *origin.split : std::string();
  if (origin.split_number) name.append(kSplitNumberTag).append(std::to_string(*origin.split_number));
  if (origin.watermark != EventTime::min()) name.append(kWatermarkTag).append(std::to_string(origin.watermark.ms));
  if (!origin.split && name.empty()) return std::nullopt;
  return std::pair(std::move(name), origin.position);
}

Origin restored_origin(std::string name, std::int64_t position) {
  Origin origin{nullptr, position};
  if (const std::size_t tag = name.rfind(kWatermarkTag); tag != std::string::npos) {
    std::from_chars(name.data() + tag + kWatermarkTag.size(), name.data() + name.size(), origin.watermark.ms);
    name.resize(tag);
    if (name.empty()) return origin;
  }
  if (const std::size_t tag = name.rfind(kSplitNumberTag); tag != std::string::npos) {
    std::from_chars(name.data() + tag + kSplitNumberTag.size(), name.data() + name.size(), origin.split_number.emplace());
    name.resize(tag);
    if (name.empty()) return origin;
  }
  origin.split = std::make_shared<const std::string>(std::move(name));
  return origin;
}

/// Writes `value(i)` to the next place of the part targets[i]. `next` has the first place of each.
template <class Value, class ValueOf>
void deal_values(std::span<const std::uint32_t> targets, std::vector<Value*> next, ValueOf value) {
  if (next.size() > kFewParts || targets.size() >> kCounterBits != 0) {
    for (std::size_t i = 0; i < targets.size(); ++i) *next[targets[i]]++ = value(i);
    return;
  }
  std::uint64_t counters = 0;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const unsigned shift = targets[i] * kCounterBits;
    next[targets[i]][static_cast<std::uint16_t>(counters >> shift)] = value(i);
    counters += std::uint64_t{1} << shift;
  }
}

}  // namespace

void deal_numbers(const std::vector<std::uint32_t>& targets, std::span<const std::span<std::uint32_t>> numbers) {
  std::vector<std::uint32_t*> next;
  next.reserve(numbers.size());
  for (const std::span<std::uint32_t> part : numbers) next.push_back(part.data());
  deal_values(targets, std::move(next), [](std::size_t i) { return static_cast<std::uint32_t>(i); });
}

void append_times(const AnyBatch& from, AnyBatch& to) { to.times.insert(to.times.end(), from.times.begin(), from.times.end()); }

std::vector<std::uint32_t> prepare_parts(const AnyBatch& from, const std::vector<std::uint32_t>& targets, std::vector<BatchPtr>& to) {
  std::vector<std::uint32_t> counts(to.size());
  if (to.size() <= kFewParts) {
    for (std::uint32_t part = 0; part < to.size(); ++part) {
      std::uint32_t count = 0;  // in a register, so that the loop takes vectors
      for (const std::uint32_t target : targets) count += target == part ? 1 : 0;
      counts[part] = count;
    }
  } else {
    for (const std::uint32_t target : targets) ++counts[target];
  }
  for (std::size_t part = 0; part < to.size(); ++part) {
    if (!to[part]) to[part] = from.type().make();
    if (to[part]->size() == 0) to[part]->origin = from.origin;
    std::vector<EventTime>& times = to[part]->times;
    if (times.size() + counts[part] > times.capacity()) times.reserve(std::max(times.size() + counts[part], 2 * times.capacity()));
  }
  return counts;
}

void deal_times(const AnyBatch& from, const std::vector<std::uint32_t>& targets, std::vector<BatchPtr>& to) {
  std::vector<EventTime*> next(to.size());
  for (std::size_t part = 0; part < to.size(); ++part) {
    std::vector<EventTime>& times = to[part]->times;
    const std::size_t before = times.size();
    times.resize(to[part]->size());  // the records are there already
    next[part] = times.data() + before;
  }
  deal_values(targets, std::move(next), [times = from.times.data()](std::size_t i) { return times[i]; });
}

void write_rest(const AnyBatch& batch, Columns& block, std::size_t origin) {
  const std::size_t count = batch.size();
  write_run<EventTime>(block, 0, count, [&](std::size_t i) -> const EventTime& { return batch.times[i]; });
  StoredOrigin stored = stored_origin(batch.origin);
  for (std::size_t i = 0; i < count; ++i) {
    Codec<StoredOrigin>::write(block, origin, stored);
    stored.reset();
  }
  block.rows += static_cast<std::uint32_t>(count);
}

void read_times(Cursors& in, std::uint32_t rows, AnyBatch& batch) {
  while (batch.times.size() < rows) {
    const std::size_t done = batch.times.size();
    const std::size_t count = std::min<std::size_t>(rows - done, kTrustedRows);
    batch.times.resize(done + count);
    read_run<EventTime>(in, 0, count, [times = batch.times.data() + done](std::size_t i) -> EventTime& { return times[i]; });
  }
}

void read_origin(Cursors& in, std::uint32_t rows, std::size_t origin, AnyBatch& batch) {
  StoredOrigin stored;
  if (rows > 0) Codec<StoredOrigin>::read(in, origin, stored);
  if (stored) batch.origin = restored_origin(std::move(stored->first), stored->second);
}

}  // namespace detail
}  // namespace weir
