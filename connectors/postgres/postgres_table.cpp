// Staged rows are described in table_writer.hpp. A note of refused rows (refusals.hpp) is a row of the markers' table, with its text in
// the column `sink`.
#include <weir/postgres/postgres_table.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/change_sides.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/postgres/table_session.hpp>
#include <weir/postgres/table_writer.hpp>

namespace weir {
namespace {

using postgres::quote_table;
using postgres::quote_text;
using postgres::RowLayout;

bool has_field(const RowLayout& layout, const std::string& name) {
  return std::ranges::count(layout.fields, name, &postgres::FieldShape::name) > 0;
}

/// Finds what is missing before a checkpoint has rows that cannot be written.
void try_empty_write(postgres::Connection& server, const PostgresTable& sink, const RowLayout& layout) {
  server.run(postgres::begin_writing());
  postgres::TableWriter(server, {sink.table, sink.key, layout, postgres::columns_of(server, sink.table)}).try_without_rows();
  server.run("ROLLBACK");
}

class TablePublisher final : public postgres::SessionTable {
 public:
  TablePublisher(PostgresTable options, RowLayout layout, const PublisherContext& context)
      : options_(std::move(options)),
        layout_(std::move(layout)),
        session_(context.session != nullptr ? dynamic_cast<postgres::TableSession&>(*context.session)
                                            : own_session_.emplace(address(), options_.markers, context.stop,
                                                                   postgres::SessionOwner{context.generation, context.sink})),
        server_(session_.connection()),
        markers_(quote_table(options_.markers)),
        sink_(context.sink) {
    server_.find_table(options_.table);
    require_markers();
    try_empty_write(server_, options_, layout_);
    session_.add(*this);
  }

  DatabaseSession* session() override { return &session_; }
  const std::string& table() const override { return options_.table; }

  void report_constraints(const SinkFeedbackPtr& feedback) override {
    feedback_ = feedback;
    check_constraints();
  }

  void begin(Deletes deletes) override {
    deletes_ = deletes;
    writer_.reset();
  }

  std::uint64_t publish(const Parcel& parcel) override {
    // The marker comes first: its row lock makes a second writer of these rows wait, and then see that they are there.
    const auto before = server_.run(upsert(parcel.lane, parcel.number, sink_) + " WHERE marker.number <= " + std::to_string(parcel.after) +
                                    " RETURNING (" + marker_query(parcel.lane) + ")");
    if (before.empty()) return found_published(parcel.lane);
    refusals_ = writer_for(parcel).write(parcel);
    if (const std::string notes = note_statements(parcel); !notes.empty()) server_.run(notes);
    if (number_in(before) < parcel.after) warn_of_lost_rows(sink_, server_.title());
    return parcel.number;
  }

  /// A rejected delete can be skipped only in its parcel.
  bool finish() override {
    try {
      if (writer_) writer_->apply_deletes();
      return true;
    } catch (const postgres::ServerRefusal& refusal) {
      if (options_.errors.rows == BadRows::Fail || !postgres::is_fault_of_rows(refusal)) throw;
      server_.go_on();
      return false;
    }
  }

  std::vector<Refusal> take_refusals() override { return std::exchange(refusals_, {}); }
  std::string peer() const override { return server_.title(); }

  bool has_reached(const std::string& lane, std::uint64_t number) override { return number_in(server_.run(marker_query(lane))) >= number; }

 private:
  static std::uint64_t number_in(const std::vector<postgres::Tuple>& found) {
    return found.empty() ? 0 : std::stoull(found[0].at(0).value_or("0"));
  }
  std::string marker_query(const std::string& lane) const { return "SELECT number FROM " + markers_ + " WHERE lane = " + quote_text(lane); }

  postgres::Server address() const { return {options_.connection, options_.password, options_.key_password}; }

  /// Finds unique indexes beside that of the key, exclusion constraints, and foreign keys within the table.
  void check_constraints() {
    if (!feedback_ || options_.key.empty()) return;
    const std::string table = "to_regclass(" + quote_text(quote_table(options_.table)) + ")";
    feedback_->needs_history =
        server_.value("SELECT (SELECT count(*) <> 1 FROM pg_index WHERE indrelid = " + table +
                      " AND (indisunique OR indisexclusion)) OR EXISTS (SELECT FROM pg_constraint WHERE conrelid = " + table +
                      " AND confrelid = conrelid)") == "t";
  }

  void require_markers() {
    const std::string purpose = "; to write each row exactly once, the sink records its progress in the table '" + options_.markers + "'. ";
    const std::string other = ", or name " + term::kOtherMarkers.text();
    try {
      create_markers();
    } catch (const postgres::ServerRefusal& refusal) {
      throw PermanentFailure(refusal.what() + purpose + "Let the user create it" + other, term::kOtherMarkers);
    }
    const std::string may_write = "SELECT bool_and(has_any_column_privilege(" + quote_text(markers_) +
                                  ", privilege)) FROM unnest(ARRAY['SELECT', 'INSERT', 'UPDATE']) privilege";
    if (server_.value(may_write) != "t") {
      throw PermanentFailure(server_.title() + ": permission denied for table " + options_.markers + purpose +
                                 "Grant SELECT, INSERT, UPDATE and DELETE on it" + other,
                             term::kOtherMarkers);
    }
    may_delete_notes_ = server_.value("SELECT has_table_privilege(" + quote_text(markers_) + ", 'DELETE')") == "t";
  }

  /// Looks first, since the user may not be allowed to make tables. The lock keeps tasks from making it at the same time.
  void create_markers() {
    if (!server_.value("SELECT to_regclass(" + quote_text(markers_) + ")")) {
      server_.run(postgres::begin_writing() + "SELECT pg_advisory_xact_lock(hashtext('weir markers')); CREATE TABLE IF NOT EXISTS " +
                  markers_ + " (lane text PRIMARY KEY, number bigint NOT NULL, sink text NOT NULL, written timestamptz NOT NULL); COMMIT");
    }
  }

  /// Parcels share a writer, because each temporary table holds locks until the transaction ends.
  postgres::TableWriter& writer_for(const Parcel& parcel) {
    if (writer_ && writer_layout_ == parcel.layout) return *writer_;
    if (writer_) writer_->apply_deletes();
    writer_layout_ = parcel.layout;
    check_constraints();
    postgres::TableWriting writing = writing_of(parcel);
    writing.temporary = session_.temporary_name();
    writing.defers_deletes = deletes_ == Deletes::Last && !writing.key.empty();
    return writer_.emplace(server_, std::move(writing));
  }

  std::string upsert(const std::string& name, std::uint64_t number, const std::string& text) const {
    return "INSERT INTO " + markers_ + " AS marker (lane, number, sink, written) VALUES (" + quote_text(name) + ", " +
           std::to_string(number) + ", " + quote_text(text) + ", now()) " +
           "ON CONFLICT (lane) DO UPDATE SET number = excluded.number, sink = excluded.sink, written = excluded.written";
  }

  std::uint64_t found_published(const std::string& lane) {
    const std::uint64_t marker = number_in(server_.run(marker_query(lane)));
    std::string notes;
    for (const auto& row : server_.run("SELECT sink FROM " + markers_ + " WHERE starts_with(lane, " + quote_text(lane + "/") + ")"))
      notes += row.at(0).value_or("");
    refusals_ = refusals_in(notes);
    return marker;
  }

  std::string note_statements(const Parcel& parcel) const {
    std::string statements;
    if (!refusals_.empty()) statements = upsert(note_name(parcel.lane, parcel.after), parcel.number, note_of(refusals_)) + "; ";
    if (parcel.settled.empty() || !may_delete_notes_) return statements;
    const auto name = [&](std::uint64_t after) { return quote_text(note_name(parcel.lane, after)); };
    return statements + "DELETE FROM " + markers_ + " WHERE lane IN (" + postgres::comma_list(parcel.settled, name) + "); ";
  }

  /// Restored rows may be those of other code, with other fields. The columns are looked up in each transaction, since their types may change.
  postgres::TableWriting writing_of(const Parcel& parcel) {
    postgres::TableWriting writing{options_.table, options_.key, parcel.layout.empty() ? layout_ : postgres::layout_in(parcel.layout),
                                   postgres::columns_of(server_, options_.table)};
    const auto staged = static_cast<std::size_t>(std::ranges::count(parcel.rows.substr(0, parcel.rows.find('\n')), '\t')) + 1;
    if (staged != writing.layout.fields.size() + (writing.layout.key.empty() ? 0 : 1)) {
      throw PermanentFailure(
          "the checkpoint has unpublished rows of an earlier release, with other fields than the records have now; "
          "resume once with the old fields and .key");
    }
    const auto is_staged = [&](const std::string& name) { return has_field(writing.layout, name); };
    if (writing.key.empty() || !std::ranges::all_of(writing.key, is_staged)) writing.key = writing.layout.key;
    for (const postgres::FieldShape& field : writing.layout.fields) {
      if (writing.found.find(field.name) == nullptr && !has_field(layout_, field.name)) writing.left_out.push_back(field.name);
    }
    if (writing.left_out.empty()) return writing;
    const std::string lack = server_.title() + ": restored rows have fields for which '" + options_.table +
                             "' no longer has columns: " + joined(writing.left_out, ", ");
    if (parcel.errors == BadRows::Fail)
      throw PermanentFailure(
          lack + "; add the columns, or give the sink " + term::kSkipRefusedRows.text() + " to write the rows without them",
          term::kSkipRefusedRows);
    warn(sink_, lack + "; they are written without them");
    return writing;
  }

  const PostgresTable options_;
  const RowLayout layout_;  // of the running code
  std::optional<postgres::TableSession> own_session_;
  postgres::TableSession& session_;
  postgres::Connection& server_;
  const std::string markers_;
  const std::string sink_;
  bool may_delete_notes_ = false;
  SinkFeedbackPtr feedback_;
  std::vector<Refusal> refusals_;

  // Of the current transaction.
  Deletes deletes_ = Deletes::InOrder;
  std::optional<postgres::TableWriter> writer_;
  std::string writer_layout_;
};

/// Whether two rows have the same key, by its text.
bool have_same_key(const std::vector<const ValuePart*>& key, const void* one, const void* other) {
  return std::ranges::all_of(key, [&](const ValuePart* part) {
    return postgres::column_text(*part->type, part->of(one)) == postgres::column_text(*part->type, part->of(other));
  });
}

}  // namespace

StagingOptions PostgresTable::staging_of_rows(const ValueType& row) const {
  postgres::column_names(row);  // refuses what has none
  RowLayout layout{{}, key};
  for (const ValuePart& part : row.parts) layout.fields.push_back(postgres::shape_of(part.name, *part.type));
  for (const std::string& column : key) {
    if (field_named(row, column).type->is_nullable())
      throw PermanentFailure("PostgreSQL: a key cannot be NULL, so a field of .key cannot be optional: '" + column + "'");
  }
  const auto encode = [&row, end = key.empty() ? "\n" : "\tf\n"](std::string& rows, const void* record) {
    postgres::append_copy_row(rows, row, record);
    rows += end;
  };
  const auto connect = [*this, layout](const PublisherContext& context) {
    return std::make_unique<TablePublisher>(*this, layout, context);
  };
  const auto check_start = [*this, layout](const StartCheck& check, const StopSignal& stop) {
    postgres::Connection server({connection, password, key_password}, stop, postgres::Connection::Mode::Transactions);
    if (check.kind == StartCheck::Kind::Deferred) return;
    server.find_table(table);
    try_empty_write(server, *this, layout);
  };
  const std::string own = postgres::layout_text(layout);
  const auto describe = [layout, own](std::string_view rows, const std::string& staged) {
    return staged.empty() || staged == own ? postgres::describe_row(rows, layout)
                                           : postgres::describe_row(rows, postgres::layout_in(staged));
  };
  return {.encode = encode,
          .connect = connect,
          .buffer_bytes = buffer_bytes,
          .errors = errors,
          .place = "table '" + table + "'",
          .describe = describe,
          .layout = own,
          .check_start = check_start};
}

StagingOptions PostgresTable::staging_of_changes(const ValueType& change) const {
  if (key.empty()) throw PermanentFailure("PostgreSQL: changes need the columns by which their rows are found; set .key");
  const ChangeSides sides(change);
  const ValueType& row = sides.row_type();
  StagingOptions staging = staging_of_rows(row);
  const auto parts = mapped(key, [&](const std::string& column) { return &field_named(row, column); });
  staging.encode = [&row, parts, sides](std::string& rows, const void* record) {
    const void* before = sides.before(record);
    const void* after = sides.after(record);
    if (before != nullptr && (after == nullptr || !have_same_key(parts, before, after))) {
      postgres::append_copy_row(rows, row, before);
      rows += "\tt\n";
    }
    if (after == nullptr) return;
    postgres::append_copy_row(rows, row, after);
    rows += "\tf\n";
  };
  return staging;
}

}  // namespace weir
