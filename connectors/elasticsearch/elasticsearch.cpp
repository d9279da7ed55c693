#include <weir/elasticsearch/elasticsearch.hpp>

#include <weir/elasticsearch/index_pattern.hpp>
#include <weir/elasticsearch/staged_actions.hpp>

namespace weir::elasticsearch {
namespace {

class RecordStager {
 public:
  RecordStager(const SearchIndex& sink, const ValueType& row)
      : pattern_(sink.index), delimiter_(sink.key_delimiter), encoder_(row, {.notation = sink.notation}) {
    for (const std::string& name : sink.key) key_.push_back(&field_named(row, name));
    for (const IndexPattern::Placeholder& placeholder : pattern_.placeholders) {
      Notation notation{.time_zone = sink.notation.time_zone};
      if (placeholder.format) notation.formats[placeholder.field] = *placeholder.format;
      const std::shared_ptr<const ValueType> type = notated(row, notation);
      index_fields_.emplace_back(type, &field_named(*type, placeholder.field));
    }
  }

  /// Either row may be null.
  void stage(std::string& rows, const void* before, const void* after) {
    Address address;
    if (after != nullptr) {
      address = address_of(after);
      document_.clear();
      encoder_.append(document_, after);
      stage_action(rows, {key_.empty() ? Operation::Create : Operation::Replace, address.index, address.id, document_});
    }
    if (before == nullptr) return;
    if (const Address old = address_of(before); old != address) stage_action(rows, {Operation::Delete, old.index, old.id});
  }

  std::string index_of(const void* row) { return address_of(row).index; }

 private:
  struct Address {
    std::string index;
    std::string id;
    friend bool operator==(const Address&, const Address&) = default;
  };

  Address address_of(const void* row) {
    Address address{{}, key_.empty() ? ids_.next() : ""};
    pattern_.expand(address.index, [&](std::string& name, std::size_t i) {
      const ValuePart& field = *index_fields_[i];
      if (present_in(field, row) == nullptr) name += "null";
      else append_bare(name, *field.type, field.of(row));
    });
    for (std::size_t i = 0; i < key_.size(); ++i) {
      if (i > 0) address.id += delimiter_;
      append_bare(address.id, *key_[i]->type, key_[i]->of(row));
    }
    return address;
  }

  IndexPattern pattern_;
  std::vector<std::shared_ptr<const ValuePart>> index_fields_;  // each owns the type that has its format
  std::vector<const ValuePart*> key_;
  std::string delimiter_;
  MessageEncoder encoder_;
  DocumentIds ids_;
  std::string document_;
};

}  // namespace
}  // namespace weir::elasticsearch

namespace weir {

RecordTarget SearchIndex::keyed_target(const ValueType& row) const {
  RecordTarget target{key, changes};
  if (key.empty() || elasticsearch::IndexPattern(index).placeholders.empty()) return target;
  target.append_location = [stager = elasticsearch::RecordStager(*this, row)](std::string& bytes, const void* value) mutable {
    bytes += stager.index_of(value);
  };
  return target;
}

StagingOptions SearchIndex::staging(const ValueType& record, const std::optional<ChangeSides>& sides) const {
  const ValueType& row = sides ? sides->row_type() : record;
  if (cluster.hosts.empty()) throw PermanentFailure("SearchIndex: no server is named; set .cluster.hosts");
  if (row.kind != Kind::Record) throw PermanentFailure("SearchIndex: a document must be a record with named fields");
  if (sides && key.empty()) throw PermanentFailure("SearchIndex: changes need a document ID; set .key");
  if (bulk.max_actions == 0 || bulk.max_bytes == 0) throw PermanentFailure("SearchIndex: the limits in .bulk must be at least 1");
  StagingOptions options = elasticsearch::index_staging({cluster, index, key.empty() ? "" : markers, bulk}, errors);
  options.encode = [sides, stager = elasticsearch::RecordStager(*this, row)](std::string& rows, const void* value) mutable {
    stager.stage(rows, sides ? sides->before(value) : nullptr, sides ? sides->after(value) : value);
  };
  options.buffer_bytes = buffer_bytes;
  options.record = &record;
  return options;
}

}  // namespace weir
