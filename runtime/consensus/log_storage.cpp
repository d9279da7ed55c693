#include <weir/consensus/log_storage.hpp>

#include <algorithm>
#include <random>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>
#include <utility>

#include <weir/base/durable_file.hpp>
#include <weir/consensus/configuration.hpp>
#include <weir/state/big_endian.hpp>
#include <weir/state/lmdb_pages.hpp>
#include <weir/state/sealed_value.hpp>

namespace weir {
namespace {

namespace fs = std::filesystem;

using Value = std::span<const std::byte>;

constexpr std::uint32_t kFormat = 1;
constexpr std::string_view kIdentityKey = "i";
constexpr std::string_view kVoteKey = "v";
constexpr std::string_view kSnapshotKey = "s";
constexpr std::string_view kEntryPrefix = "e";
constexpr std::string_view kEntriesEnd = "f";
constexpr std::string_view kKeysBegin = "\x01";  // LMDB has no empty key
constexpr std::string_view kKeysEnd = "\xff";
constexpr std::size_t kEntryKeyBytes = 1 + sizeof(std::uint64_t);
constexpr std::size_t kEntryHeadBytes = 9;
constexpr std::size_t kSnapshotHeadBytes = 28;

LmdbOptions lmdb_options() {
  return {.map_bytes = 16ULL << 30,  // address space; a log is compacted long before
          .vital = "no key begins so: nothing that was synced is ever undone",
          .when_full = "free some space",
          .when_failed = "check the disk, then start again"};
}

std::string entry_key(std::uint64_t index) {
  std::string key(kEntryPrefix);
  append_big_endian(key, index);
  return key;
}

std::string encode(const LogIdentity& identity) {
  std::string text;
  append_big_endian(text, kFormat);
  append_big_endian(text, identity.self);
  append_big_endian(text, identity.cluster);
  return text;
}

std::string encode(const Vote& vote) {
  std::string text;
  append_big_endian(text, vote.term);
  append_big_endian(text, vote.candidate);
  return text;
}

std::string encode(const LogEntry& entry) {
  std::string text;
  text.reserve(kEntryHeadBytes + entry.content.size());
  append_big_endian(text, entry.term);
  append_big_endian(text, static_cast<std::uint8_t>(entry.kind));
  text += as_text(entry.content);
  return text;
}

std::string encode(const LogSnapshot& snapshot) {
  std::string text;
  text.reserve(kSnapshotHeadBytes + snapshot.members.size() + snapshot.content.size());
  append_big_endian(text, snapshot.index);
  append_big_endian(text, snapshot.term);
  append_big_endian(text, snapshot.members_index);
  append_big_endian(text, static_cast<std::uint32_t>(snapshot.members.size()));
  text += as_text(snapshot.members);
  text += as_text(snapshot.content);
  return text;
}

Bytes to_bytes(std::string_view text) {
  const auto bytes = as_span(text);
  return Bytes(bytes.begin(), bytes.end());
}

std::optional<LogEntry> decode_entry(std::string_view text) {
  if (text.size() < kEntryHeadBytes) return std::nullopt;
  LogEntry entry{.term = take_big_endian<std::uint64_t>(text)};
  const auto kind = take_big_endian<std::uint8_t>(text);
  if (kind < 1 || kind > 3) return std::nullopt;
  entry.kind = static_cast<EntryKind>(kind);
  entry.content = to_bytes(text);
  return entry;
}

std::optional<LogSnapshot> decode_snapshot(std::string_view text) {
  if (text.size() < kSnapshotHeadBytes) return std::nullopt;
  LogSnapshot snapshot{.index = take_big_endian<std::uint64_t>(text),
                       .term = take_big_endian<std::uint64_t>(text),
                       .members_index = take_big_endian<std::uint64_t>(text)};
  const auto members_bytes = take_big_endian<std::uint32_t>(text);
  if (members_bytes > text.size()) return std::nullopt;
  snapshot.members = to_bytes(text.substr(0, members_bytes));
  snapshot.content = to_bytes(text.substr(members_bytes));
  return snapshot;
}

/// Calls `visit` for each key in [from, until) and its value, until it fails. It may erase that key.
template <class Visit>
Result<void> for_each_stored(const LmdbTransaction& transaction, std::string_view from, std::string_view until, const Visit& visit) {
  for (std::string key(from);; key.push_back('\0')) {
    const auto stored = transaction.at_or_after(key);
    if (!stored.ok()) return stored.error();
    if (!stored->has_value() || (*stored)->key >= until) return {};
    key = (*stored)->key;
    if (auto visited = visit(key, (*stored)->value); !visited.ok()) return visited;
  }
}

Result<void> erase_entries(LmdbTransaction& transaction, std::uint64_t from, std::uint64_t until) {
  return for_each_stored(transaction, entry_key(from), entry_key(until),
                         [&](std::string_view key, Value) { return transaction.erase(key); });
}

constexpr std::uint64_t kNoEnd = ~std::uint64_t{0};

Result<void> put_vote_and_entries(LmdbTransaction& transaction, const LogWrite& change) {
  if (auto erased = erase_entries(transaction, change.from, kNoEnd); !erased.ok()) return erased;
  std::uint64_t index = change.from;
  for (const LogEntry& entry : change.entries) {
    if (auto put = put_sealed(transaction, entry_key(index++), as_span(encode(entry))); !put.ok()) return put;
  }
  return put_sealed(transaction, kVoteKey, as_span(encode(change.vote)));
}

/// Whether a copy would save space for long. It is called after a compaction, so the content may double before the next one.
bool is_sparse(const LmdbTransaction& transaction, const fs::path& file) {
  constexpr std::uint64_t kUnusedBytesPerValue = 2048;  // half a page
  constexpr std::uint64_t kSlackBytes = 4ULL << 20;
  std::uint64_t used = 0;
  const auto counted = for_each_stored(transaction, kKeysBegin, kKeysEnd, [&](std::string_view, Value value) -> Result<void> {
    used += value.size() + kUnusedBytesPerValue;
    return {};
  });
  std::error_code error;
  const std::uint64_t size = fs::file_size(file, error);
  return counted.ok() && !error && size > 2 * used + kSlackBytes;
}

Result<void> copy_all(const LmdbTransaction& from, LmdbTransaction& to) {
  return for_each_stored(from, kKeysBegin, kKeysEnd, [&](std::string_view key, Value value) -> Result<void> {
    const auto room = to.reserve(key, value.size());
    if (!room.ok()) return room.error();
    std::ranges::copy(value, room->begin());
    return {};
  });
}

/// Syncs the directory first. Otherwise a power loss could restore the file that this one has replaced, and undo acknowledged writes.
Result<std::unique_ptr<LmdbEnvironment>> open_data_file(const fs::path& directory) {
  if (auto synced = sync_directory(directory); !synced.ok()) return synced.error();
  return LmdbEnvironment::open(directory / "data.mdb", lmdb_options());
}

}  // namespace

std::uint64_t draw_id() {
  std::random_device device;
  std::uint64_t id = 0;
  while (id == 0) id = (std::uint64_t{device()} << 32 | device()) >> 1;
  return id;
}

namespace {

/// A copy must not be restored, because the other members rely on what this one has acknowledged since.
Error damaged_log(const fs::path& directory, const std::string& what) {
  return {"the cluster's log in " + directory.string() + " is damaged: " + what +
          "; remove this member from the cluster, empty the directory and add it again, as a new member"};
}

}  // namespace

Error LogStorage::damaged(const std::string& what) const { return damaged_log(directory_, what); }

Result<std::unique_ptr<LogStorage>> LogStorage::open(const fs::path& directory) {
  std::error_code error;
  fs::create_directories(directory, error);
  std::error_code unknown;
  if (!fs::is_directory(directory, unknown))
    return Error{"cannot create directory " + directory.string() + ": " + (error ? error.message() : "it is a file")};
  auto lock = StoreLock::exclusive(directory);
  if (!lock.ok()) return lock.error();
  if (!fs::exists(directory / "data.mdb", unknown)) {
    const LogIdentity identity{.self = draw_id()};
    const auto identify = [&](LmdbTransaction& transaction) { return put_sealed(transaction, kIdentityKey, as_span(encode(identity))); };
    if (auto made = LmdbEnvironment::create(directory, lmdb_options(), "the cluster's log", identify); !made.ok()) return made.error();
  }
  auto environment = open_data_file(directory);
  if (!environment.ok()) {
    const Error& why = environment.error();
    return why.is(error_codes::kCorruptFile) ? damaged_log(directory, why.details->subject) : why;
  }
  std::unique_ptr<LogStorage> storage(
      new LogStorage(directory, std::move(lock).value(), std::move(environment).value()));
  if (auto read = storage->read_identity(); !read.ok()) return read.error();
  return storage;
}

Result<void> LogStorage::read_identity() {
  return environment_->read([&](const LmdbTransaction& transaction) -> Result<void> {
    auto content = get_sealed(transaction, kIdentityKey, "its identity");
    if (!content.ok()) return damaged(content.error().message);
    std::string_view text = as_text(*content);
    if (text.size() < sizeof kFormat) return damaged("its identity is malformed");
    const auto format = take_big_endian<std::uint32_t>(text);
    if (format > kFormat) {
      return Error{"the cluster's log in " + directory_.string() + " has format " + std::to_string(format) +
                   ", this Weir reads up to " + std::to_string(kFormat) + ": run a newer Weir"};
    }
    if (text.size() != 2 * sizeof(std::uint64_t)) return damaged("its identity is malformed");
    identity_.self = take_big_endian<std::uint64_t>(text);
    identity_.cluster = take_big_endian<std::uint64_t>(text);
    return {};
  });
}

Result<bool> LogStorage::pristine() const {
  return environment_->read([&](const LmdbTransaction& transaction) -> Result<bool> {
    bool found = false;
    for (const std::string_view key : {kVoteKey, kSnapshotKey}) {
      auto value = transaction.get(key);
      if (!value.ok()) return value.error();
      found = found || value->has_value();
    }
    auto entry = transaction.at_or_after(kEntryPrefix);
    if (!entry.ok()) return entry.error();
    found = found || (entry->has_value() && (*entry)->key.starts_with(kEntryPrefix) && (*entry)->key.size() == kEntryKeyBytes);
    return !found;
  });
}

Result<void> LogStorage::write(const LmdbEnvironment::Change& change) {
  if (auto opened = open_rewritten_file(); !opened.ok()) return opened;
  if (auto present = environment_->present(); !present.ok()) return present;
  return environment_->write(Durability::Now, change);
}

/// LMDB stores a snapshot in contiguous pages, but new entries break up those of the previous snapshot, so the file would keep growing.
/// If the copy fails, as on a full disk, the log stays in the old file.
void LogStorage::rewrite_if_sparse() {
  const auto rewritten = environment_->read([&](const LmdbTransaction& old) -> Result<bool> {
    if (!is_sparse(old, directory_ / "data.mdb")) return false;
    const auto fill = [&](LmdbTransaction& copy) { return copy_all(old, copy); };
    return LmdbEnvironment::replace(directory_, lmdb_options(), "the cluster's log", fill).ok();
  });
  is_rewritten_ = rewritten.ok() && *rewritten;
  std::ignore = open_rewritten_file();  // the next write tries again
}

Result<void> LogStorage::open_rewritten_file() {
  if (!is_rewritten_) return {};
  auto environment = open_data_file(directory_);
  if (!environment.ok()) return environment.error();
  environment_ = std::move(environment).value();
  is_rewritten_ = false;
  return {};
}

Result<void> LogStorage::begin(std::uint64_t cluster, std::span<const std::byte> members) {
  LogIdentity joined = identity_;
  joined.cluster = cluster;
  const LogEntry first{.term = 1, .kind = EntryKind::Members, .content = Bytes(members.begin(), members.end())};
  auto written = write([&](LmdbTransaction& transaction) -> Result<void> {
    if (auto put = put_sealed(transaction, kIdentityKey, as_span(encode(joined))); !put.ok()) return put;
    if (auto put = put_sealed(transaction, kVoteKey, as_span(encode(Vote{.term = 1}))); !put.ok()) return put;
    return put_sealed(transaction, entry_key(1), as_span(encode(first)));
  });
  if (written.ok()) identity_ = joined;
  return written;
}

Result<void> LogStorage::join(std::uint64_t cluster) {
  LogIdentity joined = identity_;
  joined.cluster = cluster;
  auto written = write([&](LmdbTransaction& transaction) {
    return put_sealed(transaction, kIdentityKey, as_span(encode(joined)));
  });
  if (written.ok()) identity_ = joined;
  return written;
}

Result<std::optional<LogSnapshot>> LogStorage::snapshot_in(const LmdbTransaction& transaction) const {
  auto value = transaction.get(kSnapshotKey);
  if (!value.ok()) return value.error();
  if (!value->has_value()) return std::optional<LogSnapshot>();
  const Sealed sealed = open_sealed(kSnapshotKey, **value);
  if (!sealed.intact()) return damaged("its snapshot: " + mismatch(sealed));
  auto snapshot = decode_snapshot(as_text(sealed.content));
  if (!snapshot) return damaged("its snapshot is malformed");
  return snapshot;
}

Result<StoredLog> LogStorage::load() {
  StoredLog log;
  auto read = environment_->read([&](const LmdbTransaction& transaction) -> Result<void> {
    auto vote = transaction.get(kVoteKey);
    if (!vote.ok()) return vote.error();
    if (vote->has_value()) {
      const Sealed sealed = open_sealed(kVoteKey, **vote);
      if (!sealed.intact() || sealed.content.size() != 16) return damaged("its vote: " + mismatch(sealed));
      std::string_view text = as_text(sealed.content);
      log.vote.term = take_big_endian<std::uint64_t>(text);
      log.vote.candidate = take_big_endian<std::uint64_t>(text);
    }
    auto snapshot = snapshot_in(transaction);
    if (!snapshot.ok()) return snapshot.error();
    log.snapshot = std::move(snapshot).value();
    log.first_index = log.snapshot ? log.snapshot->index + 1 : 1;
    return for_each_stored(transaction, kEntryPrefix, kEntriesEnd, [&](std::string_view key, Value value) -> Result<void> {
      std::string_view rest = key.substr(kEntryPrefix.size());
      if (rest.size() != sizeof(std::uint64_t)) return damaged("it has a malformed key");
      const auto index = take_big_endian<std::uint64_t>(rest);
      const Sealed sealed = open_sealed(key, value);
      if (!sealed.intact()) return damaged("entry " + std::to_string(index) + ": " + mismatch(sealed));
      auto entry = decode_entry(as_text(sealed.content));
      if (!entry) return damaged("entry " + std::to_string(index) + " is malformed");
      if (log.entries.empty()) log.first_index = index;
      if (index != log.first_index + log.entries.size())
        return damaged("entry " + std::to_string(log.first_index + log.entries.size()) + " is missing");
      log.entries.push_back(std::move(*entry));
      return {};
    });
  });
  if (!read.ok()) return read.error();
  if (auto checked = check(log); !checked.ok()) return checked.error();
  return log;
}

Result<void> LogStorage::check(const StoredLog& log) const {
  const std::uint64_t snapshot_index = log.snapshot ? log.snapshot->index : 0;
  const std::uint64_t last_index = log.first_index + log.entries.size() - 1;
  if (log.first_index == 0 || log.first_index > snapshot_index + 1 || last_index < snapshot_index)
    return damaged("its entries begin at " + std::to_string(log.first_index) + ", its snapshot ends at " +
                   std::to_string(snapshot_index));
  if (log.snapshot) {
    if (log.snapshot->index == 0 || log.snapshot->term == 0) return damaged("its snapshot has no last index or term");
    if (auto members = decode_configuration(log.snapshot->members); !members.ok()) return damaged(members.error().message);
  } else if (!log.entries.empty() && log.entries.front().kind != EntryKind::Members) {
    return damaged("it does not begin with the cluster's members");
  }
  std::uint64_t term = 1;
  for (std::size_t i = 0; i < log.entries.size(); ++i) {
    const LogEntry& entry = log.entries[i];
    const std::string name = "entry " + std::to_string(log.first_index + i);
    if (entry.term < term || entry.term > log.vote.term) return damaged(name + " has an invalid term");
    term = entry.term;
    if (entry.kind != EntryKind::Members) continue;
    if (auto members = decode_configuration(entry.content); !members.ok()) return damaged(name + ": " + members.error().message);
  }
  return {};
}

Result<Saved> LogStorage::save(const LogWrite& change) {
  if (change.snapshot) {
    const auto written = write([&](LmdbTransaction& transaction) -> Result<void> {
      if (auto put = put_sealed(transaction, kSnapshotKey, as_span(encode(*change.snapshot))); !put.ok()) return put;
      if (auto erased = erase_entries(transaction, 0, change.first_kept); !erased.ok()) return erased;
      return put_vote_and_entries(transaction, change);
    });
    if (written.ok()) {
      rewrite_if_sparse();
      return Saved::Everything;
    }
    if (!change.only_compacts) return written.error();
  }
  const auto written = write([&](LmdbTransaction& transaction) { return put_vote_and_entries(transaction, change); });
  if (!written.ok()) return written.error();
  return change.snapshot ? Saved::WithoutSnapshot : Saved::Everything;
}

Result<void> LogStorage::reset(const LogIdentity& identity, const std::optional<LogSnapshot>& snapshot) {
  auto written = write([&](LmdbTransaction& transaction) -> Result<void> {
    if (auto put = put_sealed(transaction, kIdentityKey, as_span(encode(identity))); !put.ok()) return put;
    if (auto put = put_vote_and_entries(transaction, {.vote = {.term = snapshot ? snapshot->term : 0}}); !put.ok()) return put;
    return snapshot ? put_sealed(transaction, kSnapshotKey, as_span(encode(*snapshot))) : transaction.erase(kSnapshotKey);
  });
  if (written.ok()) identity_ = identity;
  return written;
}

}  // namespace weir
