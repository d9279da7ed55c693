// The events of the Nexmark benchmark, from the generator that the C++ example has too. As in Flink's connector the table's first four
// columns are event_type, person, auction and bid. The fields of these ROWs are known by their names, or else by their places.
#include <algorithm>
#include <array>
#include <cstddef>
#include <limits>
#include <utility>

#include <weir/connectors/field_names.hpp>
#include <weir/connectors/generator.hpp>
#include <weir/connectors/nexmark_generator.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/tables/builtin_tables.hpp>
#include <weir/tables/fixed_splits.hpp>
#include <weir/tables/read_columns.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

using nexmark_events::EventType;
using nexmark_events::WantedFields;

/// Whatever the parallelism, so that it can change; divisible by the numbers of tasks that are likely.
constexpr std::uint32_t kEventSplits = 24;
constexpr std::size_t kEventKinds = 3;  // their columns follow event_type, in the order of EventType

const ValueType& record_of_kind(std::size_t kind) {
  if (kind == 0) return value_type<nexmark_events::Person>();
  return kind == 1 ? value_type<nexmark_events::Auction>() : value_type<nexmark_events::Bid>();
}

/// The field of the generator's record that a field of the table's ROW stands for.
const ValuePart& event_part(const TableSpec& table, std::size_t kind, std::size_t index) {
  const TableColumn& column = table.columns[kind + 1];
  const Field& field = column.type.fields[index];
  const std::vector<ValuePart>& parts = record_of_kind(kind).parts;
  const auto named = field_for(field.name, parts);
  if (!named && column.type.fields.size() != parts.size())
    throw TableError({.column = column.name}, "Nexmark's " + column.name + " has no field '" + field.name + "'");
  const ValuePart& part = parts[named.value_or(index)];
  const Kind has = part.type->kind;
  const bool is_millis = field.type.is_timestamp() && field.type.precision == kMillisPrecision;
  if (has == Kind::Text ? field.type.is_text() : has == Kind::Time ? is_millis : field.type.id == TypeId::BigInt) return part;
  const std::string type = has == Kind::Text ? "VARCHAR" : has == Kind::Time ? "TIMESTAMP(3)" : "BIGINT";
  throw TableError({.column = column.name}, column.name + "." + field.name + " must be " + type + ", not " + to_text(field.type));
}

bool WantedFields::* flag_of(std::size_t kind, std::string_view field) {
  if (field == "id" || field == "date_time") return nullptr;
  if (kind == 0) return field == "extra" ? &WantedFields::person_extra : &WantedFields::person_texts;
  if (kind == 1) {
    if (field == "item_name" || field == "description" || field == "reserve") return &WantedFields::auction_texts;
    return field == "extra" ? &WantedFields::auction_extra : &WantedFields::auction_numbers;
  }
  if (field == "price") return &WantedFields::bid_price;
  if (field == "channel") return &WantedFields::bid_channel;
  if (field == "url") return &WantedFields::bid_url;
  return field == "extra" ? &WantedFields::bid_extra : &WantedFields::bid_numbers;
}

struct EventReading {
  TableSpec table;
  ReadPlan plan;
  nexmark_events::GeneratorOptions generator;
  double events_per_second = 0;  // of each split; 0: as fast as it can
};

class EventReader final : public AnySplitReader {
 public:
  EventReader(const EventReading& reading, std::uint64_t split, std::int64_t made, OperatorContext& context)
      : generator_(reading.generator, split),
        columns_(fields_of(reading.table, physical_columns(reading.table)), reading.plan.columns),
        context_(context),
        schedule_(reading.events_per_second, context.now()),
        split_(static_cast<std::int64_t>(split)),
        first_(made),
        made_(made) {
    use_monotonic_clock(context);
    for (std::size_t kind = 0; kind < kEventKinds; ++kind) kinds_[kind] = copying_of(reading, kind);
  }

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const auto size = static_cast<std::int64_t>(generator_.size());
    const std::int64_t until = schedule_.paced() ? std::min(size, first_ + schedule_.due_by(context_.now())) : size;
    constexpr std::int64_t kMostEvents = 64 << 10;  // where few are wanted: a millisecond's work
    for (const std::int64_t last = std::min(until, made_ + kMostEvents); made_ < last && columns_.size() < max_records; ++made_) {
      const EventType type = generator_.type_at(static_cast<std::uint64_t>(made_));
      if (type == EventType::Bid) add(bid_, type);
      else if (type == EventType::Auction) add(auction_, type);
      else add(person_, type);
    }
    const std::size_t rows = columns_.size();
    fill_batch(batch, columns_.take(), rows);
    if (made_ >= size) return ReadResult::end();
    return made_ < until ? ReadResult::more() : ReadResult::cannot_read(schedule_.wait_for(made_ - first_, context_.now()));
  }
  SplitPosition position() const override { return {made_, split_ + made_ * kEventSplits}; }
  SplitLag split_lag() const override {
    return schedule_.lag(made_ - first_, static_cast<std::int64_t>(generator_.size()) - first_, context_.now());
  }

 private:
  struct FieldCopy {
    std::size_t offset;  // in the generator's record
    ReadColumn* column;
  };
  struct Copying {
    bool is_read = true;
    ReadColumn* whole = nullptr;
    std::vector<FieldCopy> numbers = {};
    std::vector<FieldCopy> texts = {};
  };

  Copying copying_of(const EventReading& reading, std::size_t kind) {
    Copying copying{.whole = columns_.root().part(kind + 1)};
    for (const Restriction& restriction : reading.plan.restrictions) {
      if (restriction.column == FieldPath{0} && std::ranges::count(restriction.values, Datum::of_integer(kind)) == 0)
        return {.is_read = false};
    }
    for (std::size_t index = 0; copying.whole != nullptr && index < copying.whole->type().fields.size(); ++index) {
      ReadColumn* const column = copying.whole->part(index);
      if (column == nullptr) continue;
      const ValuePart& part = event_part(reading.table, kind, index);
      (part.type->kind == Kind::Text ? copying.texts : copying.numbers).push_back({part.offset, column});
      if (const auto flag = flag_of(kind, part.name)) wanted_.*flag = true;
    }
    return copying;
  }

  template <class Record>
  void add(Record& record, EventType type) {
    const Copying& copying = kinds_[static_cast<std::size_t>(type)];
    if (!copying.is_read) return;
    const std::size_t row = columns_.begin_row();
    columns_.keep_row();
    if (types_ != nullptr) types_->put(row, static_cast<std::int32_t>(type));
    if (copying.whole == nullptr) return;
    copying.whole->mark(row);
    generator_.draw(record, static_cast<std::uint64_t>(made_), wanted_);
    auto* const bytes = reinterpret_cast<std::byte*>(&record);
    for (const FieldCopy& field : copying.numbers) field.column->put(row, load<std::int64_t>(bytes + field.offset));
    for (const FieldCopy& field : copying.texts) field.column->put(row, std::move(*reinterpret_cast<Text*>(bytes + field.offset)));
  }

  const nexmark_events::Generator generator_;
  ReadColumns columns_;
  ReadColumn* const types_ = columns_.root().part(0);
  WantedFields wanted_{false, false, false, false, false, false, false, false, false, false};
  std::array<Copying, kEventKinds> kinds_;
  nexmark_events::Person person_;
  nexmark_events::Auction auction_;
  nexmark_events::Bid bid_;
  OperatorContext& context_;
  const EmissionSchedule schedule_;
  const std::int64_t split_;
  const std::int64_t first_;  // that the schedule begins with
  std::int64_t made_;
};

void require_default_events(const TableOptions& options) {
  const TableOptions defaults = options.defaults();
  for (const OptionRule& rule : option_group("nexmark-constants")) {
    const std::string& key = rule.key;
    const bool is_default = rule.type == OptionType::Size      ? options.bytes(key) == defaults.bytes(key)
                            : rule.type == OptionType::Boolean ? options.flag(key) == defaults.flag(key)
                                                               : options.integer(key) == defaults.integer(key);
    if (!is_default) options.refuse_unsupported(key, "with a value other than " + defaults.required(key));
  }
}

EventReading event_reading(const TableSpec& table, ReadPlan plan) {
  constexpr std::int64_t kNoEnd = std::int64_t{1} << 44;  // events: more than a job makes
  const TableOptions& options = table.options;
  require_default_events(options);
  EventReading reading{table, std::move(plan), {.stripes = kEventSplits}};
  const std::int64_t rate = *options.integer("first-event.rate");
  if (options.integer("next-event.rate") != rate)
    options.refuse(options.has("next-event.rate") ? "next-event.rate" : "first-event.rate",
                   "must equal the other rate: a rate that changes is not supported");
  const std::int64_t events = *options.integer("events.num");
  reading.generator.rate = static_cast<std::uint64_t>(rate);
  reading.generator.events = static_cast<std::uint64_t>(events == 0 ? kNoEnd : events);
  const bool is_paced = options.enabled("rate.limited") || !options.enabled("max-emit-speed");
  reading.events_per_second = slower_rate(is_paced ? static_cast<double>(rate) / kEventSplits : 0, reading.plan.rows_per_second);
  return reading;
}

class NexmarkConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override {
    event_reading(table, {});
    const auto is_row = [](const TableColumn& column) { return column.type.id == TypeId::Row; };
    if (table.columns.size() != kEventKinds + 1 || table.columns[0].type.id != TypeId::Int ||
        std::ranges::count_if(table.columns, is_row) != kEventKinds)
      throw TableError("the connector 'nexmark' needs the columns event_type INT, person ROW<...>, auction ROW<...> and bid ROW<...>");
    SourceProperties facts{.bounded = table.options.integer("events.num") != 0};
    for (std::uint32_t kind = 0; kind < kEventKinds; ++kind) {
      for (std::uint32_t index = 0; index < table.columns[kind + 1].type.fields.size(); ++index) {
        const std::string_view name = event_part(table, kind, index).name;
        if (name == "id") facts.unique.push_back({kind + 1, index});
        if (name == "date_time") facts.ascending.push_back({kind + 1, index});
      }
    }
    return facts;
  }

  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    const auto open = [reading = event_reading(table, plan)](const std::string& split, const SplitPosition& from,
                                                             OperatorContext& context) {
      return std::make_unique<EventReader>(reading, std::stoul(split), from.offset, context);
    };
    return fixed_splits_node({plan.type, numbered_splits(kEventSplits), open, kEventSplits});
  }
};

}  // namespace

TableConnectorPtr nexmark_connector() { return std::make_shared<NexmarkConnector>(); }

}  // namespace weir::rows
