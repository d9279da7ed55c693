#include <weir/redis_tables/redis_keys.hpp>

#include <weir/connectors/staged_fields.hpp>
#include <weir/redis/staged_commands.hpp>
#include <weir/tables/column_encoder.hpp>
#include <weir/tables/keyed_tables.hpp>
#include <weir/tables/row_stager.hpp>

namespace weir::rows {
namespace {

class KeyStager final : public RowStager {
 public:
  explicit KeyStager(const RedisKeyTable& keys)
      : keys_(keys),
        value_(std::make_shared<ColumnEncoder>(keys.table, keys.value, keys.prefix)),
        maker_(keys),
        key_places_(written_places(keys.table, keys.table.primary_key)),
        value_places_(written_places(keys.table, keys.value.columns)) {}

  StagingOptions open(OperatorContext& /*context*/, const BadRowOptions& errors) override {
    StagingOptions options = redis::scripted_staging({.database = keys_.database, .place = "keys '" + keys_.prefix + "*'"}, {});
    options.errors = errors;
    await_encoder(options, value_);
    return options;
  }

  void bind(const RowBatch& rows) override {
    batch_ = &rows;
    value_->bind(rows);
    key_columns_ = rows.columns_at(key_places_);
  }

  void append(std::string& staged, std::size_t row) override {
    const std::optional<std::string> key = maker_.key_of(key_columns_, row);
    if (!key) throw PermanentFailure("its PRIMARY KEY has a NULL");
    if (*key == redis::kMarkers) throw PermanentFailure("its key is that of Weir's own markers, " + *key + "; set another 'prefix'");
    const bool is_absent = keys_.value.facts.null_is_absent && batch_->column(value_places_.front()).is_null(row);
    if (batch_->sign(row) < 0 || is_absent) redis::stage_command(staged, {"DEL", *key});
    else if (keys_.has_hashes()) stage_hash(staged, *key, row);
    else stage_string(staged, *key, row);
  }

 private:
  /// Fields that the table lacks stay as they are.
  void stage_hash(std::string& staged, const std::string& key, std::size_t row) {
    redis::stage_words(staged, {"HSET", key});
    value_->append(staged, &row);
    redis::end_command(staged);
    for (std::size_t i = 0; i < value_places_.size(); ++i) {
      if (batch_->column(value_places_[i]).is_null(row)) redis::stage_command(staged, {"HDEL", key, keys_.value.fields[i].name});
    }
    if (!keys_.expiry_ms.empty()) redis::stage_command(staged, {"PEXPIRE", key, keys_.expiry_ms});
  }

  void stage_string(std::string& staged, const std::string& key, std::size_t row) {
    redis::stage_words(staged, {"SET", key, value_->encode(row).value_or("")});
    if (!keys_.expiry_ms.empty()) redis::stage_words(staged, {"PX", keys_.expiry_ms});
    redis::end_command(staged);
  }

  const RedisKeyTable keys_;
  const std::shared_ptr<ColumnEncoder> value_;  // owned with the staging options
  RedisKeyMaker maker_;
  const ColumnList key_places_;
  const ColumnList value_places_;
  const RowBatch* batch_ = nullptr;
  Vectors key_columns_;
};

}  // namespace

RedisKeyMaker::RedisKeyMaker(const RedisKeyTable& keys) : prefix_(keys.prefix) {
  for (const Field& field : fields_of(keys.table, keys.table.primary_key))
    writers_.emplace_back(field.type, TimeStandard::Iso, DecimalStyle::Plain);
}

std::optional<std::string> RedisKeyMaker::key_of(const Vectors& columns, std::size_t row) {
  std::string key = prefix_;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i]->is_null(row)) return std::nullopt;
    const std::size_t begin = key.size();
    key += writers_[i].text_of(*columns[i], row);
    if (i + 1 < columns.size()) redis::end_key_part(key, begin);
  }
  return key;
}

GraphNode redis_key_sink(const RedisKeyTable& keys, const WritePlan& plan) {
  GraphNode node = staged_sink_node(
      plan.name, keys.table.options, [keys] { return std::make_unique<KeyStager>(keys); },
      written_places(keys.table, keys.table.primary_key));
  return keyed_sink(std::move(node), keys.table, plan);
}

}  // namespace weir::rows
