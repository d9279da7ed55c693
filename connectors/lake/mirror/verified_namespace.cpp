#include <weir/lake/verified_namespace.hpp>

#include <algorithm>
#include <array>

#include <openssl/sha.h>

#include <weir/base/mapped.hpp>
#include <weir/connectors/comparable_text.hpp>
#include <weir/lake/catalog_library.hpp>
#include <weir/lake/live_rows.hpp>
#include <weir/lake/mirror_columns.hpp>
#include <weir/lake/progress_records.hpp>

namespace weir::lake {
namespace {

using databases::Listing;
using databases::PackedValue;
using databases::SourceTable;

/// See database_reader.hpp.
std::uint64_t checksum_hash(std::string_view bytes) {
  constexpr std::size_t kHashBytes = 7;
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), digest.data());
  std::uint64_t hash = 0;
  for (std::size_t place = 0; place < kHashBytes; ++place) hash = hash << 8U | digest[place];
  return hash;
}

class VerifiedNamespace final : public databases::VerifiedTarget {
 public:
  using RowVisitor = std::function<void(const std::vector<PackedValue>& row)>;

  VerifiedNamespace(LakeProperties properties, std::string database, const StopSignal& stop)
      : properties_(std::move(properties)),
        database_(std::move(database)),
        stop_(stop),
        catalog_(open_iceberg_catalog(properties_, stop)) {}

  bool has_mark(const std::string& name, std::uint64_t number) override {
    if (!progress_) progress_ = catalog_->table({database_, kProgressTable});
    mark_ = mark_in(properties_in(progress_->load()), name);
    return mark_.number >= number;
  }

  void begin_snapshot() override {
    read_tables();
    has_snapshot_ = true;
  }
  void end_snapshot() override { has_snapshot_ = false; }

  std::vector<SourceTable> tables() override {
    if (!has_snapshot_) read_tables();
    return mapped(tables_, [](const auto& entry) { return entry.second.source; });
  }

  std::set<databases::SchemaVersion> held_tables() override {
    std::set<databases::SchemaVersion> held = mark_.incomplete;
    for (const auto& [version, hold] : held_tables_in(properties_in(progress_->load()))) held.insert(hold.table);
    return held;
  }

  std::unique_ptr<databases::ComparedRows> rows_of(const SourceTable& table) override;
  bool has_truncated_rows(const SourceTable& table) override { return tables_.at(table.id).has_truncated_rows; }
  std::uint64_t take_transferred_bytes() override { return std::exchange(transferred_bytes_, 0); }

  /// Passes the rows with the source's columns and texts.
  void read(const SourceTable& table, const databases::Pace& pace, const RowVisitor& visit) {
    const auto found = tables_.find(table.id);
    if (found == tables_.end() || found->second.source.version != table.version) throw databases::TableDisturbed(kAltered);
    const databases::TableDefinition& source = table.definition;
    const std::unique_ptr<TableScan> scan = open_iceberg_scan(iceberg_address(properties_, {database_, mirrored_name(source)}), stop_);
    scan->refresh();
    const ScanSchema schema = scan->schema(std::nullopt);
    const std::vector<TableField>& fields = schema.root.children;
    const auto places = mapped(source.columns, [&](const databases::ColumnDefinition& column) {
      const auto field = std::ranges::find(fields, column.name, &TableField::name);
      if (field == fields.end()) throw databases::TableDisturbed(kAltered);
      return static_cast<std::size_t>(field - fields.begin());
    });
    std::vector<std::string> texts(places.size());
    std::vector<PackedValue> values(places.size());
    const auto visit_rows = [&](const ParquetColumn& rows, std::span<const std::uint32_t> live) {
      for (const std::uint32_t row : live) {
        for (std::size_t column = 0; column < places.size(); ++column) {
          const Scalar value = scalar_at(rows.children[places[column]], row);
          if (value.index() != 0) texts[column] = source_text(value, source.columns[column].type, fields[places[column]]);
          values[column] = value.index() == 0 ? PackedValue() : PackedValue{PackedValue::State::Present, texts[column]};
        }
        visit(values);
      }
      pace(live.size());
    };
    const ScanPlan plan = scan->plan_version(found->second.snapshot, {schema});
    LiveRows rows(scan->folder(), schema, plan);
    for (const ScanFile& file : plan.files) {
      transferred_bytes_ += static_cast<std::uint64_t>(file.file.bytes);
      rows.read(file, visit_rows);
    }
  }

 private:
  static constexpr const char* kAltered = "its schema was being changed during each attempt, or another program has changed it";

  struct PinnedTable {
    SourceTable source;
    VersionId snapshot = kNoVersion;
    bool has_truncated_rows = false;
  };

  static Properties properties_in(const MetadataPtr& metadata) {
    return metadata ? text_members(member(metadata->fields, "properties")) : Properties();
  }

  /// An archive has the properties of its table, but another name.
  void read_tables() {
    tables_.clear();
    for (const std::string& name : catalog_->tables(database_)) {
      const MetadataPtr metadata = catalog_->table({database_, name})->load();
      const Properties properties = properties_in(metadata);
      const std::optional<SourceTable> source = source_in(properties);
      if (!source || mirrored_name(source->definition) != name || keyword_property(properties, kMirrorKeeps) == "table") continue;
      const Json& snapshot = member(metadata->fields, "current-snapshot-id");
      tables_[source->id] = {*source, snapshot.is_number_integer() ? snapshot.get<VersionId>() : kNoVersion,
                             properties.contains(kMirrorTruncated)};
    }
  }

  const LakeProperties properties_;
  const std::string database_;
  const StopSignal& stop_;
  const std::unique_ptr<IcebergCatalog> catalog_;
  std::unique_ptr<IcebergTableHandle> progress_;
  VerificationMark mark_;
  std::map<databases::SchemaVersion, PinnedTable> tables_;  // by ID
  bool has_snapshot_ = false;
  std::uint64_t transferred_bytes_ = 0;
};

class ComparedIcebergTable final : public databases::ComparedRows {
 public:
  ComparedIcebergTable(VerifiedNamespace& target, SourceTable table) : target_(target), table_(std::move(table)) {}

  bool has_portable_order() const override { return false; }
  bool can_store(const databases::RowTexts& /*key*/) const override { return true; }

  std::map<std::uint64_t, databases::Checksum> checksums(const databases::RowScan& scan) override {
    std::map<std::uint64_t, databases::Checksum> checksums;
    target_.read(table_, scan.pace, [&](const std::vector<PackedValue>& row) {
      const std::string identity = identity_of_row(table_.definition, row);
      if (!scan.changed.contains(identity)) checksums[scan.buckets == 1 ? 0 : checksum_hash(identity) % scan.buckets].add(checksum_of(row));
    });
    return checksums;
  }

  Listing list(const databases::RowScan& scan, const std::set<std::uint64_t>& buckets) override {
    return list_if(scan.pace, [&](const std::string& identity) { return buckets.contains(checksum_hash(identity) % scan.buckets); });
  }

  Listing find(const databases::RowKeys& keys, const databases::Pace& pace) override {
    return list_if(pace, [&](const std::string& identity) { return keys.contains(identity); });
  }

 private:
  databases::Checksum checksum_of(const std::vector<PackedValue>& row) const {
    return {1, checksum_hash(bytes_of_row(table_.definition, row, checksum_hash))};
  }

  Listing list_if(const databases::Pace& pace, const std::function<bool(const std::string&)>& is_wanted) {
    Listing listing;
    target_.read(table_, pace, [&](const std::vector<PackedValue>& row) {
      const std::string identity = identity_of_row(table_.definition, row);
      if (!is_wanted(identity)) return;
      databases::ListedRow& listed = listing[identity];
      listed.key = key_texts_of_row(table_.definition, row);
      listed.checksum.add(checksum_of(row));
    });
    return listing;
  }

  VerifiedNamespace& target_;
  const SourceTable table_;
};

std::unique_ptr<databases::ComparedRows> VerifiedNamespace::rows_of(const SourceTable& table) {
  return std::make_unique<ComparedIcebergTable>(*this, table);
}

}  // namespace

databases::ConnectVerifiedTarget verified_namespace(LakeProperties catalog, std::string database) {
  return [catalog = std::move(catalog), database = std::move(database)](const StopSignal& stop) {
    return std::make_unique<VerifiedNamespace>(catalog, database, stop);
  };
}

}  // namespace weir::lake
