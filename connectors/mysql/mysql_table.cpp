#include <weir/mysql/mysql_table.hpp>

#include <algorithm>
#include <set>

#include <weir/base/mapped.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/mysql/marker_table.hpp>
#include <weir/mysql/server_zone.hpp>
#include <weir/mysql/sink_session.hpp>
#include <weir/mysql/table_writer.hpp>

namespace weir {
namespace mysql {
namespace {

bool refers_to_itself(Connection& server, const TablePath& table) {
  return server.value("SELECT COUNT(*) FROM information_schema.KEY_COLUMN_USAGE WHERE TABLE_SCHEMA = " + quote_text(table.database) +
                      " AND TABLE_NAME = " + quote_text(table.table) +
                      " AND REFERENCED_TABLE_SCHEMA = TABLE_SCHEMA AND REFERENCED_TABLE_NAME = TABLE_NAME") != "0";
}

class TablePublisher final : public Publisher {
 public:
  TablePublisher(const MySqlServer& server, TableWriting writing, const TablePath& markers, const PublisherContext& context)
      : writing_(std::move(writing)),
        sink_(context.sink),
        own_session_(context.session != nullptr ? nullptr : std::make_unique<SinkSession>(server, markers.database, context)),
        session_(own_session_ ? *own_session_ : static_cast<SinkSession&>(*context.session)),
        markers_(session_.connection(), markers, sink_),
        refers_to_itself_(refers_to_itself(session_.connection(), writing_.table)) {
    TableWriter writer(session_.connection(), writing_);
    writer.try_without_rows();  // before a checkpoint has rows that cannot be written
    feedback_->needs_history = refers_to_itself_ || writer.has_other_unique_indexes();
    if (writing_.rules.is_zone_assumed) check_zone();
    session_.add(*this, writing_.table);
  }

  std::uint64_t publish(const Parcel& parcel) override {
    return markers_.publish(parcel, [&] {
      TableWriter writer(session_.connection(), writing_of(parcel));
      feedback_->needs_history = refers_to_itself_ || writer.has_other_unique_indexes();
      std::vector<Refusal> refusals = writer.write(parcel);
      for (const std::string& warning : writer.warnings()) {
        if (warned_.insert(warning).second) warn(sink_, warning);
      }
      return refusals;
    });
  }

  std::vector<Refusal> take_refusals() override { return markers_.take_refusals(); }
  bool has_reached(const std::string& lane, std::uint64_t number) override { return markers_.has_reached(lane, number); }
  std::string peer() const override { return session_.connection().title(); }
  DatabaseSession* session() override { return &session_; }
  void report_constraints(const SinkFeedbackPtr& feedback) override {
    feedback->needs_history = feedback_->needs_history.load();
    feedback_ = feedback;
  }

 private:
  void check_zone() {
    const auto mismatch = find_zone_mismatch(session_.connection(), writing_.rules.to_local);
    if (!mismatch) return;
    const std::vector<ColumnMetadata> columns = describe_columns(session_.connection(), writing_.table);
    for (const StagedField& field : writing_.layout) {
      const ColumnMetadata* column = column_named(columns, field.name);
      if (column != nullptr && column->type == (field.form == FieldForm::Instant ? "datetime" : "timestamp"))
        warn(sink_, zone_warning(*mismatch, field.name));
    }
  }

  /// Restored rows may come from an earlier version of the job, with other fields. The current key applies if they have all of it.
  TableWriting writing_of(const Parcel& parcel) const {
    TableWriting writing{writing_.table, unpack_layout(parcel.layout), writing_.rules, session_.offset()};
    StagedLayout rekeyed = writing.layout;
    for (StagedField& field : rekeyed) {
      const auto current = std::ranges::find(writing_.layout, field.name, &StagedField::name);
      if (current == writing_.layout.end()) writing.optional_fields.push_back(field.name);
      field.is_key = current != writing_.layout.end() && current->is_key;
    }
    const auto key_size = std::ranges::count_if(writing_.layout, &StagedField::is_key);
    if (key_size > 0 && key_size == std::ranges::count_if(rekeyed, &StagedField::is_key)) writing.layout = std::move(rekeyed);
    return writing;
  }

  const TableWriting writing_;
  const std::string sink_;
  const std::unique_ptr<SinkSession> own_session_;
  SinkSession& session_;
  MarkerTable markers_;
  const bool refers_to_itself_;
  std::set<std::string> warned_;
  SinkFeedbackPtr feedback_ = std::make_shared<SinkFeedback>();
};

}  // namespace
}  // namespace mysql

std::string MySqlTable::commit_group() const {
  std::string group = "MySQL user " + server.user + " at";
  for (const TcpAddress& host : mysql::parse_hosts(server.hosts)) group += " " + to_text(host);
  return group;
}

StagingOptions MySqlTable::staging_of_rows(const ValueType& row, const mysql::ValueRules& rules) const {
  mysql::TableWriting writing{mysql::TablePath::parse(table, server.database), {}, rules};
  for (const std::string& name : relational::column_names(row, "MySQL"))
    writing.layout.push_back({name, rules.form_of(field_named(row, name)), std::ranges::count(key, name) > 0});
  for (const std::string& column : key) {
    if (field_named(row, column).type->is_nullable())
      throw PermanentFailure("MySQL: a key cannot be NULL, so a field of .key cannot be optional: '" + column + "'");
  }
  const auto connect = [address = server, writing,
                        path = mysql::TablePath::parse(markers, writing.table.database)](const PublisherContext& context) {
    return std::make_unique<mysql::TablePublisher>(address, writing, path, context);
  };
  const auto check_start = [address = server, writing](const StartCheck& check, const StopSignal& stop) {
    MySqlServer login = address;
    if (check.kind == StartCheck::Kind::Deferred) login.database.clear();
    mysql::Connection connection(login, stop, mysql::Connection::Access::Write);
    // The writer compares the columns. Even an INSERT without rows could reach the binary log.
    if (check.kind != StartCheck::Kind::Deferred) const mysql::TableWriter writer(connection, writing);
  };
  return {.encode = [&row](std::string& rows, const void* record) { mysql::stage_row(rows, mysql::StagedAction::Write, row, record); },
          .connect = connect,
          .buffer_bytes = buffer_bytes,
          .errors = errors,
          .place = "table '" + table + "'",
          .describe = mysql::describe_staged_row,
          .layout = mysql::pack_layout(writing.layout),
          .check_start = check_start};
}

StagingOptions MySqlTable::staging_of_changes(const ChangeSides& sides) const {
  if (key.empty()) throw PermanentFailure("MySQL: changes need the columns by which their rows are found; set .key");
  const ValueType& row = sides.row_type();
  StagingOptions staging = staging_of_rows(row);
  const auto parts = mapped(key, [&](const std::string& column) { return field_named(row, column); });
  staging.encode = [&row, parts, sides](std::string& rows, const void* change) {
    const void* before = sides.before(change);
    const void* after = sides.after(change);
    const auto differs = [&](const ValuePart& part) {
      return after == nullptr || mysql::field_text(*part.type, part.of(before)) != mysql::field_text(*part.type, part.of(after));
    };
    if (before != nullptr && std::ranges::any_of(parts, differs)) mysql::stage_row(rows, mysql::StagedAction::Delete, row, before);
    if (after != nullptr) mysql::stage_row(rows, mysql::StagedAction::Write, row, after);
  };
  return staging;
}

}  // namespace weir
