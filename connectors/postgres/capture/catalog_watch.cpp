#include <weir/postgres/catalog_watch.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/scan_fault.hpp>
#include <weir/postgres/replication_slot.hpp>

namespace weir::postgres {
namespace {

using Notice = CaptureStep::Notice;

constexpr const char* kReplaced = "it was replaced by another table of that name";

bool has_old_rows(const CapturedTable& table, ReplicaIdentity identity) {
  return table.identity == PostgresIdentity::Full ? identity == ReplicaIdentity::Full : identity != ReplicaIdentity::Other;
}

/// Lists the replica identities that keep the required old rows out of the WAL, each with its remedy.
std::vector<std::string> identity_faults(const CapturedTable& table, const TableShape& shape) {
  const bool full = table.identity == PostgresIdentity::Full;
  const auto fault = [&](const std::string& what, const std::string& name) {
    return "the log lacks the " + std::string(full ? "old rows" : "keys") + " of " + what + "; run ALTER TABLE " + name +
           (full ? " REPLICA IDENTITY FULL, or read upserts by " + term::kKeyIdentity.text() : " REPLICA IDENTITY DEFAULT or FULL");
  };
  std::vector<std::string> faults;
  if (!has_old_rows(table, shape.identity)) faults.push_back(fault("'" + table.name + "'", quote_table(table.name)));
  for (const LeafShape& leaf : shape.leaves) {
    if (shape.partitioned && !has_old_rows(table, leaf.identity))
      faults.push_back(fault("partition '" + leaf.name + "' of '" + table.name + "'", leaf.name));
  }
  return faults;
}

/// Lists the persistent conditions that make the captured changes differ from the table, each with its remedy.
std::vector<std::string> lasting_losses(const TableShape& shape, const std::string& publication) {
  std::vector<std::string> losses;
  if (!shape.publication.left_out.empty()) {
    losses.push_back("publication '" + publication + "' has no " + shape.publication.left_out + "; run ALTER PUBLICATION " +
                     quote_name(publication) + " SET (publish = 'insert, update, delete, truncate')");
  }
  if (shape.deferrable_key)
    losses.emplace_back("its key is deferrable, so two rows may temporarily share a key and be treated as one; make it NOT DEFERRABLE");
  if (shape.inherited) losses.emplace_back("other tables inherit from it, and their rows are not read; capture each of them too");
  for (const LeafShape& leaf : shape.leaves) {
    if (!leaf.logged) losses.push_back("'" + leaf.name + "' is unlogged; run ALTER TABLE " + leaf.name + " SET LOGGED");
  }
  return losses;
}

void carry_former_names(const TableShape& before, TableShape& now) {
  for (ColumnShape& column : now.columns) {
    const auto same = std::ranges::find(before.columns, column.number, &ColumnShape::number);
    if (same == before.columns.end()) continue;
    column.former_names = same->former_names;
    if (same->name != column.name) column.former_names.push_back(same->name);
  }
}

/// Whether keys still have to be sorted into the ranges of an interrupted copy.
bool depends_on_key_order(const CaptureProgress& progress) {
  return !progress.last_copied.empty() && (!progress.copied || progress.place.lsn < progress.ranges.back().lsn);
}

bool is_replaced(const CaptureProgress& progress, const TableShape& now) { return progress.is_bound() && progress.table != now.number; }

bool have_one_order(const KeyColumn& one, const KeyColumn& other) {
  return one == other || (one.name == other.name && one.is_integer() && other.is_integer());
}

}  // namespace

TableShape CatalogWatch::read_same_table(Connection& server, std::size_t index) const {
  const std::string& name = session_.table(index).name;
  const CaptureProgress& progress = session_.progress()[index];
  if (!progress.begun()) server.find_table(name);
  std::optional<TableShape> shape = read_table_shape(server, name, session_.options().publication_name());
  if (!shape) {
    session_.lose(session_.title_of(index), PositionLoss::Gone, "it was dropped or renamed",
                  progress.keeps_rows ? "resume the job when a table has that name again" : "if it was renamed, rename it back and resume");
  }
  if (is_replaced(progress, *shape) && !progress.keeps_rows) {
    session_.lose(session_.title_of(index), PositionLoss::Replaced,
                  std::string(kReplaced) + "; its OID was " + std::to_string(progress.table) + " and is " + std::to_string(shape->number));
  }
  return std::move(*shape);
}

void CatalogWatch::require_key(std::size_t index, const TableShape& shape) const {
  const CapturedTable& table = session_.table(index);
  if (shape.key.empty() && (table.needs_key || table.identity == PostgresIdentity::Key))
    session_.refuse("changes are read by primary key; give '" + table.name + "' one");
  for (const KeyColumn& column : shape.key) {
    if (table.identity == PostgresIdentity::Key && std::ranges::count(session_.columns(index), column.name) == 0)
      session_.refuse("upserts need the key of '" + table.name + "'; give its record the field '" + column.name + "'");
  }
}

/// A source, or a scan of SQL, that keeps none of its tables would add other rows to the same results.
void CatalogWatch::require_same_names() const {
  const SlotProgress& progress = session_.progress();
  for (std::size_t index = 0; index < session_.tables(); ++index) {
    const auto first_begun =
        std::ranges::find_if(progress, [&](const CaptureProgress& table) { return table.begun() && table.scan == progress[index].scan; });
    if (first_begun == progress.end() || std::cmp_less(first_begun - progress.begin(), session_.tables())) continue;
    session_.lose(session_.title_of(index), PositionLoss::Replaced, "the source has read '" + first_begun->name + "' so far",
                  "name that table again and resume");
  }
}

std::vector<TableShape> CatalogWatch::inspect(Connection& server) {
  require_logical_log(server);
  require_same_names();
  shapes_.resize(session_.tables());
  awaited_.resize(session_.tables());
  const SlotProgress& progress = session_.progress();
  std::vector<TableShape> shapes;
  for (std::size_t index = 0; index < session_.tables(); ++index) {
    shapes.push_back(databases::concerning_table(session_.table(index).scan, [&] { return read_same_table(server, index); }));
    if (is_replaced(progress[index], shapes.back())) session_.hand_on(session_.restart_or_report(index, kReplaced));
  }
  for (std::size_t index = 0; index < session_.tables(); ++index) {
    if (!progress[index].is_bound())
      databases::concerning_table(session_.table(index).scan, [&] { require_capturable(server, index, shapes); });
  }
  return shapes;
}

void CatalogWatch::require_capturable(Connection& server, std::size_t index, const std::vector<TableShape>& shapes) const {
  const CapturedTable& table = session_.table(index);
  const TableShape& shape = shapes[index];
  const SlotProgress& progress = session_.progress();
  if (table.identity == PostgresIdentity::Key) require_key(index, shape);  // which is the identity then
  if (!has_old_rows(table, shape.identity)) session_.refuse(identity_faults(table, shape).front(), term::kKeyIdentity);
  require_key(index, shape);
  for (std::size_t other = 0; other < progress.size(); ++other) {
    const CaptureProgress& read = progress[other];
    if (read.scan != table.scan) continue;
    if (other < index ? shapes[other].number == shape.number : read.begun() && read.table == shape.number)
      session_.refuse("'" + table.name + "' is the table that the source reads as '" + read.name + "'; use only that name");
  }
  // Missing columns and rights are found before a slot is made, which would keep the log.
  session_.run_telling_waits(server, "SELECT " + session_.select_list(index, shape) + " FROM " + quote_table(table.name) + " LIMIT 0");
}

void CatalogWatch::require_published(std::size_t index, const TableShape& shape) const {
  const std::string& table = session_.table(index).name;
  const std::string& publication = session_.options().publication_name();
  if (shape.publication.version.empty()) {
    const std::string lacks = "publication '" + publication + "' lacks table '" + table + "'";
    if (session_.progress()[index].is_bound()) session_.lose(session_.server(), PositionLoss::Expired, lacks);
    const bool may_publish = session_.options().rights == PublicationRights::CreateAndAlter && !session_.options().is_trial;
    if (session_.progress()[index].begun() && may_publish)
      throw Failure(session_.title_of(index) + " was replaced while it was being published");
    const bool is_named = !session_.options().publication.empty();
    session_.refuse(lacks + (is_named ? "; " : "; choose " + term::kOtherSlot.text() + " if that is another job's, or ") +
                        "run ALTER PUBLICATION " + quote_name(publication) + " ADD TABLE " + quote_table(table) +
                        (shape.partitioned ? " and set its publish_via_partition_root" : ""),
                    term::kOtherSlot);
  }
  if (!session_.options().publication.empty() && !session_.progress()[index].begun() && !shape.publication.left_out.empty())
    session_.refuse(lasting_losses(shape, publication).front());
  const auto require_column = [&](const std::string& name) {
    const ColumnShape* column = shape.column(name);
    const std::string about = "column '" + name + "' of '" + table + "' ";
    if (column == nullptr) session_.refuse_lost_column(index, name);
    if (!column->published)
      session_.refuse(about + "is not in the log: it is generated, or publication '" + publication + "' leaves it out");
  };
  for (const std::string& name : session_.columns(index)) {
    if (shape.column(name) != nullptr || !session_.may_lack(index, name)) require_column(name);
  }
  for (const KeyColumn& column : shape.key) require_column(column.name);
}

void CatalogWatch::require_new_tables_published(Connection& server) const {
  for (std::size_t index = 0; index < session_.tables(); ++index) {
    if (!session_.progress()[index].is_bound()) require_published(index, read_same_table(server, index));
  }
}

/// The log tells whether a table or its partitions have new files because it was truncated, and whether a new partition has got its rows
/// after it was attached. So these are judged by a later check, when the log is read up to the moment at which they were first seen.
std::optional<TableDrift> CatalogWatch::judge_drift(Connection& server, std::size_t index) {
  const CaptureProgress& progress = session_.progress()[index];
  const TableShape& now = shapes_[index];
  if (progress.place.lsn < awaited_[index].lsn) return std::nullopt;
  const AwaitedLog awaited = std::exchange(awaited_[index], {});
  // A change of a column explains a new file, and find_drift() judges it if the job reads that column.
  const bool may_be_loaded =
      may_become_unlogged(now) && now.wholly_readable &&
      std::ranges::equal(progress.shape.columns, now.columns, {}, &ColumnShape::altered_by, &ColumnShape::altered_by);
  const bool may_wait = awaited.lsn == 0 && (now.partitioned || may_be_loaded);
  if (!may_wait || !has_new_files(progress.shape, now)) {
    const std::string& name = session_.table(index).name;
    TableDrift drift = find_drift(server, {name, session_.columns(index), progress, now});
    TableShape awaited_shape = now;
    awaited_shape.horizon = awaited.horizon;
    if (awaited.lsn != 0 && may_be_loaded && may_have_unlogged_load(server, {name, session_.columns(index), progress, awaited_shape}))
      drift.possible.emplace_back("it was rewritten, and may have been loaded while it was unlogged");
    if (!may_wait || !drift.has_attached_rows) return drift;
  }
  awaited_[index] = {now.seen_at, now.horizon};
  return std::nullopt;
}

/// A condition that existed when the job began is only a warning, because it is harmless if the table is append-only or its keys are
/// stable.
std::vector<Captured> CatalogWatch::standing_notices(std::size_t index) {
  const CaptureProgress& progress = session_.progress()[index];
  const TableShape& now = shapes_[index];
  const std::string& publication = session_.options().publication_name();
  const std::string about = session_.title_of(index) + ": ";
  std::vector<Captured> notices;
  const auto report = [&](Notice::Kind kind, const std::string& text) {
    if (reported_.insert(text).second) notices.push_back({{index, Notice{kind, text}}});
  };
  const std::vector<std::string> known = lasting_losses(progress.shape.number == 0 ? now : progress.shape, publication);
  for (const std::string& loss : lasting_losses(now, publication)) {
    const bool is_new = progress.begun() && std::ranges::count(known, loss) == 0;
    if (is_new) session_.unlogged(index, loss);  // which fails the job if the policy says so
    report(Notice::Kind::Unlogged, about + loss);
  }
  for (const std::string& fault : identity_faults(session_.table(index), now))
    report(Notice::Kind::Caution, session_.server() + ": " + fault + "; until then an update or delete there fails the job");
  for (const std::string& name : session_.columns(index)) {
    if (now.column(name) == nullptr)
      report(Notice::Kind::Caution,
             std::string(about).append("it has no column '").append(name).append("', which is NULL until it is added"));
  }
  if (!now.publication.truncates) report(Notice::Kind::Caution, about + "publication '" + publication + "' does not publish truncations");
  return notices;
}

std::vector<Captured> CatalogWatch::check(Connection& server, std::size_t index) {
  return databases::concerning_table(session_.table(index).scan, [&] { return compare(server, index); });
}

std::vector<Captured> CatalogWatch::compare(Connection& server, std::size_t index) {
  const CaptureProgress& progress = session_.progress()[index];
  TableShape& now = shapes_[index] = read_same_table(server, index);
  if (now.publication.version.empty()) read_same_table(server, index);  // it may have been dropped in the middle of the look
  if (is_replaced(progress, now)) return {session_.restart_or_report(index, kReplaced)};
  require_key(index, now);
  require_published(index, now);
  for (ColumnShape& column : now.columns) column.unread = std::ranges::count(session_.columns(index), column.name) == 0;
  std::vector<Captured> found = standing_notices(index);
  if (progress.begun() && progress.shape.number != 0) {
    carry_former_names(progress.shape, now);
    if (depends_on_key_order(progress) && !std::ranges::equal(progress.shape.key, now.key, have_one_order)) {
      const std::string what = "its key has changed while it was copied";
      if (progress.keeps_rows) return {session_.restart_or_report(index, what)};
      session_.lose(session_.title_of(index), PositionLoss::Replaced, what);
    }
    const std::optional<TableDrift> drift = judge_drift(server, index);
    if (!drift && progress.keeps_rows) found.push_back({{index, CaptureStep::Doubted{}}});
    if (!drift) return found;
    if (progress.keeps_rows && !(drift->certain.empty() && drift->possible.empty())) {
      found.push_back(session_.restart_or_report(
          index, drift->certain.empty() ? "it was altered in a way that may change its rows" : joined(drift->certain, "; ")));
      return found;
    }
    if (!drift->certain.empty()) found.push_back(session_.unlogged(index, joined(drift->certain, "; ")));
    if (!drift->possible.empty() && session_.table(index).unlogged == PostgresUnlogged::Fail)
      session_.unlogged(index, joined(drift->possible, "; "));
    for (const std::string& doubt : drift->possible)
      found.push_back({{index, Notice{Notice::Kind::Unlogged, session_.title_of(index) + ": " + doubt}}});
  }
  found.push_back({{index, CaptureStep::Checked{std::make_shared<const TableShape>(now)}}});
  return found;
}

std::vector<Captured> CatalogWatch::check_all(Connection& server) {
  std::vector<Captured> found;
  server.run("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ");
  for (std::size_t index = 0; index < session_.tables(); ++index) std::ranges::move(check(server, index), std::back_inserter(found));
  server.run("COMMIT");
  return found;
}

std::string CatalogWatch::fingerprint() const {
  std::string numbers = "0";
  for (const TableShape& shape : shapes_) {
    numbers += "," + std::to_string(shape.number);
    for (const LeafShape& leaf : shape.leaves) numbers += shape.partitioned ? "," + std::to_string(leaf.number) : "";
  }
  const auto versions = [](const std::string& rows) { return "(SELECT sum(xmin::text::bigint) FROM " + rows + ")"; };
  const std::string among = " = ANY ('{" + numbers + "}'::oid[])";
  const bool has_partitions = std::ranges::any_of(shapes_, &TableShape::partitioned);
  return "concat_ws(' ', " + versions("pg_class WHERE oid" + among) + ", " + versions("pg_attribute WHERE attrelid" + among) + ", " +
         versions("pg_enum") + (has_partitions ? ", " + versions("pg_inherits") : "") + ")";
}

bool CatalogWatch::have_same_names(Connection& server) const {
  std::string pairs = "(0::oid, 0::oid)";
  for (std::size_t index = 0; index < session_.tables(); ++index) {
    pairs += ", (to_regclass(" + quote_text(quote_table(session_.table(index).name)) + ")::oid, " + std::to_string(shapes_[index].number) +
             "::oid)";
  }
  return !server.exists("SELECT FROM (VALUES " + pairs + ") tables (named, known) WHERE named IS DISTINCT FROM known");
}

bool CatalogWatch::can_settle_doubt() const {
  for (std::size_t index = 0; index < awaited_.size(); ++index) {
    const CaptureProgress& progress = session_.progress()[index];
    if (progress.is_doubted && progress.place.lsn >= awaited_[index].lsn) return true;
  }
  return false;
}

}  // namespace weir::postgres
