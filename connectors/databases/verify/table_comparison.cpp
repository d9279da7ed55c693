#include <weir/connectors/table_comparison.hpp>

#include <algorithm>
#include <cmath>

#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/comparable_text.hpp>
#include <weir/encoding/json_strings.hpp>

namespace weir::databases {
namespace {

constexpr std::size_t kSuspectsPerEpoch = 10'000;
constexpr std::uint64_t kMostDifferingRows = 100'000;  // beyond these, a new copy is cheaper than a repair
constexpr std::uint64_t kListedRows = 50'000;          // by one scan

/// Whether a changed row may lie in the range. This only keeps statements short, so it may say yes in doubt.
bool may_be_within(const ColumnType& type, std::string_view identity, const std::string& after, const std::string& last) {
  const std::string_view first = identity.substr(0, identity.find(kValueSeparator));
  const auto is_less = [&](std::string_view a, std::string_view b) {
    if (type.kind != TypeKind::Integer && type.kind != TypeKind::Unsigned && type.kind != TypeKind::Decimal) return a < b;
    return parse_whole<double>(a).value_or(0) < parse_whole<double>(b).value_or(0);
  };
  return (after.empty() || !is_less(first, after)) && (last.empty() || !is_less(last, first));
}

/// ["7","a"]
std::string shown_key(const RowTexts& key) {
  constexpr std::size_t kShownBytes = 80;
  std::string text = "[";
  for (const std::optional<std::string>& value : key) {
    if (text.size() > 1) text += ',';
    if (value) append_json_text(text, std::string_view(*value).substr(0, kShownBytes));
    else text += "null";
  }
  return text + "]";
}

}  // namespace

TableComparison::TableComparison(VerifySession& session, TargetTable table, Options options)
    : session_(session),
      table_(std::move(table)),
      key_(identifying_columns(definition_)),
      options_(std::move(options)),
      source_(session, VerifySession::Side::Source, table_),
      target_(session, VerifySession::Side::Target, table_),
      has_ranges_(source_.has_portable_order() && target_.has_portable_order()),
      result_{id_} {}

api::VerifiedTableInfo TableComparison::compare_all_rows() {
  for (KeyRange range; !is_hopeless(); range.after = range.last) {
    session_.renew_epoch();
    session_.require_undisturbed(table_);
    range.last = has_ranges_ ? end_of_range(range.after) : RowTexts();
    compare_range(range);
    if (range.last.empty()) break;
  }
  settle_suspects();
  if (is_hopeless()) result_.problem = "more than " + std::to_string(kMostDifferingRows) + " rows differ, so the rest was not compared";
  return result_;
}

api::VerifiedTableInfo TableComparison::compare_orphans() {
  const TargetDialect& dialect = session_.reader(VerifySession::Side::Target).dialect();
  for (const UnloggedCascade& cascade : definition_.cascades) {
    const TargetTable* const parent = session_.find(cascade.parent);
    if (parent == nullptr) continue;
    const ComparedTable parents(session_, VerifySession::Side::Target, *parent);
    std::string refers = "true";
    std::string matches = "true";
    for (std::size_t place = 0; place < cascade.columns.size(); ++place) {
      const TargetColumn* const own = target_.find(cascade.columns[place]);
      const TargetColumn* const referenced = parents.find(cascade.parent_columns.at(place));
      if (own == nullptr || referenced == nullptr) return result_;
      refers += " AND " + own->name + " IS NOT NULL";
      matches += " AND weir_parent" + referenced->name.substr(std::string_view(kComparedAlias).size()) + " = " + own->name;
    }
    const std::string orphans = (refers + " AND NOT EXISTS (SELECT 1 FROM ")
                                    .append(dialect.quoted(parent->stored_as))
                                    .append(" weir_parent WHERE ")
                                    .append(matches)
                                    .append(")");
    for (RowTexts& key : target_.select(target_.key_texts(), orphans, " LIMIT " + std::to_string(kMostDifferingRows)))
      suspects_[identity_of(key)] = std::move(key);
  }
  settle_suspects();
  return result_;
}

/// A key that the target cannot store cannot end a range there.
RowTexts TableComparison::end_of_range(const RowTexts& after) {
  for (std::uint64_t rows = options_.range_rows;; rows += options_.range_rows) {
    RowTexts last = source_.key_at({after}, rows - 1);
    if (last.empty() || (source_.literals_of(last) && target_.literals_of(last))) return last;
  }
}

void TableComparison::compare_range(const KeyRange& range) {
  const auto checksum_of = [&](ComparedTable& side) {
    Checksum checksum;
    scan(side, range, [&](const std::string& condition) {
      const std::uint64_t before = checksum.rows;
      const RowTexts row = side.select("COUNT(*), SUM(" + side.row_hash() + ")", condition).at(0);
      checksum.add(row[0], row[1]);
      return checksum.rows - before;
    });
    return checksum;
  };
  const Checksum source = checksum_of(source_);
  options_.pace(0, source.rows);
  const Checksum target = checksum_of(target_);
  if (source == target) return;

  // With the square root, the checksums of the buckets and the rows of one bucket are about equally large.
  const auto buckets = static_cast<std::uint64_t>(std::sqrt(static_cast<double>(std::max(source.rows, target.rows)))) + 1;
  const auto differing = differing_buckets(range, buckets);
  for (auto next = differing.begin(); next != differing.end() && !is_hopeless();) {
    std::vector<std::string> group;
    for (std::uint64_t rows = 0; next != differing.end() && rows < kListedRows; ++next) {
      group.push_back(next->first);
      rows += next->second;
    }
    const auto listing_of = [&](ComparedTable& side) {
      Listing listing;
      const std::string in_group = " AND " + side.bucket(buckets) + " IN (" + joined(group, ",") + ")";
      scan(side, range, [&](const std::string& condition) {
        list(side, condition + in_group, listing);
        return std::min(options_.range_rows, source.rows);
      });
      return listing;
    };
    const Listing listed = listing_of(source_);
    for (auto& [identity, difference] : differences(listed, listing_of(target_)))
      suspects_[identity] = std::move(difference.source.checksum.rows > 0 ? difference.source.key : difference.target.key);
    if (suspects_.size() >= kSuspectsPerEpoch) settle_suspects();
  }
}

/// With too many changed rows, they are left in, and are told from real differences when they are listed.
std::string TableComparison::unchanged_rows(const ComparedTable& side, const KeyRange& range) {
  constexpr std::size_t kMostBytes = 1 << 20;
  const auto first_of = [&](const RowTexts& key) {
    const std::string identity = key.empty() ? "" : identity_of(key);
    return identity.substr(0, identity.find(kValueSeparator));
  };
  const std::string after = first_of(range.after);
  const std::string last = first_of(range.last);
  std::vector<std::string_view> changed;
  std::size_t bytes = 0;
  for (const std::string& identity : session_.changed_rows(id_)) {
    if (!may_be_within(definition_.columns[key_.front()].type, identity, after, last)) continue;
    changed.push_back(identity);
    bytes += identity.size() + 2;
  }
  return bytes > kMostBytes ? "true" : "NOT (" + side.has_identity(changed) + ")";
}

/// `query` returns the number of rows that it has scanned. Only the source's scans are paced, since the two servers take turns.
void TableComparison::scan(ComparedTable& side, const KeyRange& range, const std::function<std::uint64_t(const std::string&)>& query) {
  const std::string unchanged = unchanged_rows(side, range);
  for (KeyRange piece = range;; piece.after = piece.last) {
    if (!has_ranges_ && side.has_ordered_key()) piece.last = side.key_at({piece.after}, options_.range_rows - 1);
    if (!piece.last.empty() && !side.literals_of(piece.last)) piece.last.clear();
    const std::uint64_t rows = query(side.within(piece) + " AND " + unchanged);
    options_.pace(&side == &source_ || !has_ranges_ ? rows : 0, 0);
    if (has_ranges_ || piece.last.empty()) return;
  }
}

/// Returns their numbers, each with its number of rows.
std::vector<std::pair<std::string, std::uint64_t>> TableComparison::differing_buckets(const KeyRange& range, std::uint64_t buckets) {
  std::map<std::string, std::pair<Checksum, Checksum>> checksums;
  for (ComparedTable* side : {&source_, &target_}) {
    scan(*side, range, [&](const std::string& condition) {
      Checksum all;
      for (const RowTexts& row :
           side->select(side->bucket(buckets) + ", COUNT(*), SUM(" + side->row_hash() + ")", condition, " GROUP BY 1")) {
        auto& [of_source, of_target] = checksums[row[0].value()];
        (side == &source_ ? of_source : of_target).add(row[1], row[2]);
        all.add(row[1], {});
      }
      return all.rows;
    });
  }
  std::vector<std::pair<std::string, std::uint64_t>> differing;
  for (const auto& [bucket, both] : checksums) {
    if (both.first != both.second) differing.emplace_back(bucket, std::max(both.first.rows, both.second.rows));
  }
  return differing;
}

void TableComparison::list(ComparedTable& side, const std::string& condition, Listing& listing) {
  for (RowTexts& row : side.select(side.key_texts() + ", " + side.row_hash(), condition)) {
    const std::optional<std::string> hash = std::move(row.back());
    row.pop_back();
    ListedRow& listed = listing[identity_of(row)];
    listed.key = std::move(row);
    listed.checksum.add("1", hash);
  }
}

TableComparison::Differences TableComparison::differences(const Listing& source, const Listing& target) {
  Differences found;
  for (const auto& [identity, row] : source) found[identity].source = row;
  for (const auto& [identity, row] : target) found[identity].target = row;
  const ChangeWatch::Identities& changed = session_.changed_rows(id_);
  std::erase_if(found,
                [&](const auto& row) { return row.second.source.checksum == row.second.target.checksum || changed.contains(row.first); });
  return found;
}

/// A repair is confirmed in the same way, because the target may reject it, and a cascade may overtake it.
void TableComparison::settle_suspects() {
  constexpr int kRepairAttempts = 2;
  constexpr std::size_t kShownKeys = 10;
  if (suspects_.empty()) return;
  const Suspects suspects = std::exchange(suspects_, {});
  const auto count = [](const Differences& rows) {
    std::uint64_t sum = 0;
    for (const auto& [identity, row] : rows) {
      const auto [fewer, more] = std::minmax(row.source.checksum.rows, row.target.checksum.rows);
      sum += std::max<std::uint64_t>(more - fewer, 1);
    }
    return sum;
  };
  Differences found = confirm(suspects);
  const std::uint64_t differing = count(found);
  result_.differing_rows += differing;
  for (const auto& [identity, row] : found) {
    if (result_.keys.size() < kShownKeys) result_.keys.push_back(shown_key(suspects.at(identity)));
  }
  if (!options_.repairs) return;
  for (int attempt = 0; attempt < kRepairAttempts && !found.empty(); ++attempt) {
    repair(found);
    Suspects repaired;
    for (const auto& [identity, row] : found) repaired[identity] = suspects.at(identity);
    found = confirm(repaired);
  }
  result_.repaired_rows += differing - std::min(differing, count(found));
}

TableComparison::Differences TableComparison::confirm(const Suspects& suspects) {
  session_.begin_epoch(VerifySession::Purpose::Repair);
  Listing source;
  Listing target;
  for_batches(suspects, source_, [&](const std::string& condition) { list(source_, condition, source); });
  for_batches(suspects, target_, [&](const std::string& condition) { list(target_, condition, target); });
  Differences found = differences(source, target);
  if (!found.empty()) session_.synchronize();  // to a snapshot, a table that was truncated or rewritten later looks empty
  session_.require_undisturbed(table_);
  return found;
}

/// Deletions come first, because the target's collation may consider a deleted key equal to a missing one.
void TableComparison::repair(const Differences& differences) {
  std::vector<ChangeWatch::Repair> repairs;
  Suspects missing;
  for (const auto& [identity, row] : differences) {
    const auto& [source, target] = row;
    for (std::uint64_t rows = source.checksum.rows; rows < target.checksum.rows; ++rows) {
      const DatabaseChange deletion{DatabaseAction::Delete, id_, packed_texts(definition_, key_, target.key), {}, {}, true};
      repairs.push_back({identity, deletion});
    }
    if (source.checksum.rows >= target.checksum.rows) missing[identity] = source.key;
  }
  const std::vector<std::uint32_t> all = identifying_columns({.columns = definition_.columns});
  std::map<std::string, std::uint64_t> seen;
  for_batches(missing, source_, [&](const std::string& condition) {
    for (const RowTexts& texts : source_.select(source_.row_texts(), condition)) {
      const std::string row = packed_texts(definition_, all, texts);
      const std::string identity = identity_of_row(definition_, unpack(row));
      const bool is_there = definition_.key.empty() && ++seen[identity] <= differences.at(identity).target.checksum.rows;
      if (!is_there) repairs.push_back({identity, {DatabaseAction::Insert, id_, {}, row}});
    }
  });
  session_.repair(std::move(repairs));
}

/// Without an index, each batch scans the table, so a batch is as large as a statement may be.
void TableComparison::for_batches(const Suspects& suspects, ComparedTable& side,
                                  const std::function<void(const std::string&)>& query) const {
  constexpr std::size_t kBatchBytes = 1 << 20;
  const std::size_t most_rows = side.has_ordered_key() ? 1000 : SIZE_MAX;
  for (auto next = suspects.begin(); next != suspects.end();) {
    std::vector<std::string_view> identities;
    std::vector<const RowTexts*> keys;
    for (std::size_t bytes = 0; next != suspects.end() && bytes < kBatchBytes && keys.size() < most_rows; ++next) {
      identities.push_back(next->first);
      keys.push_back(&next->second);
      bytes += next->first.size() + 2;
    }
    query(side.may_have_key(keys) + " AND " + side.has_identity(identities));
    options_.pace(keys.size(), 0);
  }
}

bool TableComparison::is_hopeless() const { return result_.differing_rows > kMostDifferingRows; }

std::string TableComparison::identity_of(const RowTexts& key) const {
  const std::string row = packed_texts(definition_, key_, key);
  return identity_of_row(definition_, unpack(row));
}

}  // namespace weir::databases
