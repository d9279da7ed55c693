// Reads and changes an Iceberg catalog for CREATE CATALOG, and makes it the target of CREATE DATABASE ... AS DATABASE.
#include <weir/lake/catalog_library.hpp>
#include <weir/lake/file_layout.hpp>
#include <weir/lake/hadoop_catalog.hpp>
#include <weir/lake/iceberg_metadata_library.hpp>
#include <weir/lake/iceberg_mirror.hpp>
#include <weir/lake/sink_options.hpp>
#include <weir/lake_tables/iceberg_definitions.hpp>
#include <weir/lake_tables/lake_writing.hpp>
#include <weir/lake_tables/table_address.hpp>
#include <weir/tables/database_sink.hpp>
#include <weir/tables/lake_catalog.hpp>

namespace weir::rows {
namespace {

namespace iceberg = lake::iceberg;

/// Runs `work`, and says in a PermanentFailure what it was about.
template <class Work>
auto about_object(const std::string& database, const std::string& table, const Work& work) {
  try {
    return iceberg::reporting_invalid_metadata(work);
  } catch (const PermanentFailure& failure) {
    throw PermanentFailure((table.empty() ? "database " + database : "table " + database + "." + table) + ": " + failure.what());
  }
}

iceberg::CommitRequest request_for(const CatalogChange& change, const lake::MetadataPtr& table) {
  return iceberg::alter_request(table, iceberg_alteration(change, iceberg::Metadata(table).schema));
}

void check_file_properties(const lake::TableDescription& table) {
  [[maybe_unused]] const lake::FileLayout checked(LakeFormat::Iceberg, table);
  if (const std::string format = lake::keyword_property(table.properties, "write.format.default", "parquet"); format != "parquet")
    throw PermanentFailure("Weir reads and writes only Parquet files, so 'write.format.default' cannot be '" + format + "'");
}

class IcebergDdl final : public CatalogWriter {
 public:
  explicit IcebergDdl(TableOptions options)
      : options_(std::move(options)), catalog_(lake::open_iceberg_catalog(iceberg_catalog_properties(options_), never_)) {}

  std::vector<std::string> databases() override {
    std::vector<std::string> names = catalog_->namespaces(namespace_of(""));
    for (std::size_t i = 0; i < names.size(); ++i) {
      for (const std::string& inner : inner_namespaces(names[i])) names.push_back(names[i] + "." + inner);
    }
    return names;
  }

  std::vector<std::string> tables(const std::string& database) override { return catalog_->tables(namespace_of(database)); }

  std::optional<CatalogTable> table(const std::string& database, const std::string& name) override {
    return about_object(database, name, [&]() -> std::optional<CatalogTable> {
      const lake::MetadataPtr metadata = catalog_->table({namespace_of(database), name})->load();
      if (!metadata) return std::nullopt;
      return catalog_table_of(name, iceberg::describe_table(iceberg::Metadata(metadata)));
    });
  }

  /// Applies the change to metadata in memory.
  CatalogTable predict(const CatalogChange& change) const override {
    return about_object(change.database, change.table, [&] {
      if (!is_rest_catalog(options_)) check_for_hadoop(change);
      if (change.kind != Kind::CreateTable && change.kind != Kind::AlterTable) return CatalogTable();
      const lake::Json request =
          iceberg::create_request(iceberg_definition(change.kind == Kind::CreateTable ? change.after : change.before));
      auto metadata = std::make_shared<const lake::MetadataFile>(lake::first_metadata(request, "/"));
      if (change.kind == Kind::AlterTable)
        metadata = std::make_shared<const lake::MetadataFile>(lake::updated_metadata(*metadata, request_for(change, metadata).updates, ""));
      lake::TableDescription table = iceberg::describe_table(iceberg::Metadata(metadata));
      if (change.kind == Kind::CreateTable) check_file_properties(table);
      else table.properties = iceberg_definition(change.after).properties;  // without the defaults of a new table
      return catalog_table_of(change.table, table);
    });
  }

  void apply(const CatalogChange& change) override {
    const LakeTableName name{namespace_of(change.database), change.table};
    const lake::Properties properties(change.after.properties.begin(), change.after.properties.end());
    about_object(change.database, change.table, [&] {
      switch (change.kind) {
        case Kind::CreateDatabase: return catalog_->create_namespace(name.database, properties);
        case Kind::AlterDatabase: return catalog_->alter_namespace(name.database, properties);
        case Kind::DropDatabase: return drop_database(change);
        case Kind::CreateTable: catalog_->table(name)->create(iceberg::create_request(iceberg_definition(change.after))); return;
        case Kind::AlterTable: return alter(*catalog_->table(name), change);
        case Kind::RenameTable: return rename(name, {namespace_of(change.new_database), change.new_table});
        case Kind::DropTable: return catalog_->drop_table(name);
      }
    });
  }

 private:
  using Kind = CatalogChange::Kind;

  std::string namespace_of(const std::string& database) const { return iceberg_namespace(options_, database); }

  /// A server may lack nested namespaces, or hide those of other users.
  std::vector<std::string> inner_namespaces(const std::string& database) {
    constexpr std::size_t kMostLevels = 8;
    try {
      if (lake::namespace_levels(database).size() < kMostLevels) return catalog_->namespaces(namespace_of(database));
      return {};
    } catch (const PermanentFailure&) {
      return {};
    }
  }

  static void check_for_hadoop(const CatalogChange& change) {
    lake::hadoop_folder({change.database, change.table.empty() ? "table" : change.table});  // validates the names
    if (change.kind == Kind::RenameTable) throw PermanentFailure(lake::kHadoopCannotRename);
    if (change.table.empty() && !change.after.properties.empty()) throw PermanentFailure(lake::kHadoopHasNoProperties);
    if (change.kind == Kind::CreateTable && change.after.properties.contains("location"))
      throw PermanentFailure("a table of a Hadoop catalog cannot have its own 'location'");
  }

  void drop_database(const CatalogChange& change) {
    const std::string name = namespace_of(change.database);
    for (const std::string& table : change.cascades ? catalog_->tables(name) : std::vector<std::string>())
      catalog_->drop_table({name, table});
    catalog_->drop_namespace(name);
  }

  void rename(const LakeTableName& from, const LakeTableName& to) {
    if (catalog_->table(from)->load() || !catalog_->table(to)->load()) catalog_->rename_table(from, to);
  }

  void alter(lake::IcebergTableHandle& table, const CatalogChange& change) {
    constexpr int kAttempts = 20;
    lake::CatalogCommit result;
    for (int attempt = 0; attempt < kAttempts && never_.sleep(Duration(attempt * attempt)); ++attempt) {
      const lake::MetadataPtr metadata = table.load();
      if (!metadata) throw PermanentFailure("it no longer exists");
      const iceberg::CommitRequest request = request_for(change, metadata);
      if (request.updates.empty()) return;
      result = table.commit(request.requirements, request.updates);
      if (result.outcome == lake::CatalogCommit::Outcome::Committed) return;
    }
    throw Failure(result.reason);
  }

  const TableOptions options_;
  const StopSignal never_;
  const std::unique_ptr<lake::IcebergCatalog> catalog_;
};

IcebergMirror iceberg_mirror_of(const DatabaseWrite& write) {
  IcebergMirror sink{iceberg_catalog_properties(write.connection), iceberg_namespace(write.connection, write.database), write.policy,
                     lake_table_properties(write.options)};
  if (write.options.enabled("auto-compaction")) sink.compaction.emplace();
  return sink;
}

}  // namespace

extern "C" void weir_lake_catalog(const TableCatalog& catalog, std::unique_ptr<CatalogReader>& reader) {
  TableOptions options = catalog.table_options("", "");
  OptionRules rules = find_option_table(OptionTable::Kind::Connector, "iceberg")->rules;
  rules.push_back({.key = "connector", .older_key = "", .type = OptionType::String});
  options.apply(std::move(rules), "iceberg");
  reader = std::make_unique<IcebergDdl>(std::move(options));
}

extern "C" void weir_lake_database_sink(const DatabaseWrite& write, MirrorFactory& factory) {
  factory = [sink = iceberg_mirror_of(write)] { return sink.writer(); };
}

extern "C" void weir_lake_database_target(const DatabaseWrite& write, MirrorSourceOptions& options) {
  options = iceberg_mirror_of(write).source_options();
}

}  // namespace weir::rows
