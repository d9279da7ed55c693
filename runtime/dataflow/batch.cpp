#include <weir/dataflow/batch.hpp>

#include <bit>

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

// A counter or a place for each part lies in memory, where each record waits for the one before it. A pass for each part is quicker.
constexpr std::size_t kFewParts = 3;

/// Writes `value(i)` for each record of a part; `to` has as many places.
template <class Value, class ValueOf>
void gather_part(const std::vector<std::uint32_t>& targets, std::uint32_t part, std::span<Value> to, ValueOf value) {
  for (std::size_t i = 0, done = 0; done < to.size(); ++i) {
    to[done] = value(i);
    done += targets[i] == part ? 1 : 0;
  }
}

}  // namespace

void deal_numbers(const std::vector<std::uint32_t>& targets, std::span<const std::span<std::uint32_t>> numbers) {
  if (numbers.size() <= kFewParts) {
    for (std::uint32_t part = 0; part < numbers.size(); ++part)
      gather_part(targets, part, numbers[part], [](std::size_t i) { return static_cast<std::uint32_t>(i); });
    return;
  }
  std::vector<std::uint32_t*> next;
  next.reserve(numbers.size());
  for (const std::span<std::uint32_t> part : numbers) next.push_back(part.data());
  for (std::uint32_t i = 0; i < targets.size(); ++i) *next[targets[i]]++ = i;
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
    to[part]->times.reserve(to[part]->times.size() + counts[part]);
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
    if (to.size() <= kFewParts)
      gather_part(targets, static_cast<std::uint32_t>(part), std::span(times).subspan(before),
                  [&](std::size_t i) { return from.times[i]; });
  }
  if (to.size() <= kFewParts) return;
  for (std::size_t i = 0; i < targets.size(); ++i) *next[targets[i]]++ = from.times[i];
}

void write_rest(const AnyBatch& batch, Columns& block, std::size_t origin) {
  const std::size_t count = batch.size();
  write_run<EventTime>(block, 0, count, [&](std::size_t i) -> const EventTime& { return batch.times[i]; });
  StoredOrigin stored;
  if (batch.origin.split) stored.emplace(*batch.origin.split, batch.origin.position);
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
  if (stored) batch.origin = {std::make_shared<const std::string>(std::move(stored->first)), stored->second};
}

}  // namespace detail
}  // namespace weir
