#include <weir/consensus/raft_structs.hpp>

#include <weir/base/check.hpp>

namespace weir {
namespace {

constexpr unsigned char kVoteVersion = 2;  // the first that distinguishes the results of pre-votes

struct RaftBodyWriter {
  raft_message& out;
  const LogMessage& message;

  void operator()(const RequestVote& body) {
    out.type = RAFT_REQUEST_VOTE;
    out.request_vote = {kVoteVersion, message.term, message.from, body.last_index, body.last_term, body.disrupt_leader, body.pre_vote};
  }
  void operator()(const VoteResult& body) {
    out.type = RAFT_REQUEST_VOTE_RESULT;
    out.request_vote_result = {kVoteVersion, message.term, body.granted, body.pre_vote, 0, 0};
  }
  void operator()(const AppendEntries& body) {
    out.type = RAFT_APPEND_ENTRIES;
    out.append_entries = {0, message.term, body.previous_index, body.previous_term, body.committed, nullptr, 0};
  }
  void operator()(const AppendResult& body) {
    out.type = RAFT_APPEND_ENTRIES_RESULT;
    out.append_entries_result = {0, message.term, body.rejected, body.last_index, 0, 0};
  }
  void operator()(const InstallSnapshot& body) {
    const raft_snapshot_metadata snapshot = to_raft_metadata(body.snapshot);
    out.type = RAFT_INSTALL_SNAPSHOT;
    out.install_snapshot = {0, message.term, snapshot.index, snapshot.term, snapshot.configuration, snapshot.configuration_index, {}};
  }
  void operator()(const TimeoutNow& body) {
    out.type = RAFT_TIMEOUT_NOW;
    out.timeout_now = {0, message.term, body.last_index, body.last_term};
  }
};

AppendEntries append_entries(const raft_append_entries& sent, const StoredLog& log, std::uint64_t max_bytes) {
  AppendEntries append{sent.prev_log_index, sent.prev_log_term, sent.leader_commit, {}};
  std::uint64_t bytes = 0;
  for (unsigned i = 0; i < sent.n_entries; ++i) {
    const LogEntry& entry = log.at(sent.prev_log_index + 1 + i);
    bytes += entry.content.size();
    if (i > 0 && bytes > max_bytes) break;
    append.entries.push_back(entry);
  }
  return append;
}

}  // namespace

raft_configuration to_raft_configuration(const Bytes& members) {
  const raft_buffer buffer{const_cast<std::byte*>(members.data()), members.size()};
  raft_configuration configuration{};
  const int code = raft_configuration_decode(&buffer, &configuration);
  WEIR_CHECK(code == 0, "libraft rejects a validated configuration:", raft_strerror(code));
  return configuration;
}

raft_snapshot_metadata to_raft_metadata(const LogSnapshot& snapshot) {
  return {snapshot.index, snapshot.term, to_raft_configuration(snapshot.members), snapshot.members_index};
}

std::vector<raft_entry> to_raft_entries(std::span<const LogEntry> entries) {
  std::vector<raft_entry> converted;
  converted.reserve(entries.size());
  for (const LogEntry& entry : entries) {
    const raft_buffer content{const_cast<std::byte*>(entry.content.data()), entry.content.size()};
    converted.push_back({entry.term, static_cast<raft_entry_type>(entry.kind), content, nullptr});
  }
  return converted;
}

LogEntry from_raft_entry(const raft_entry& entry) {
  const auto* content = static_cast<const std::byte*>(entry.buf.base);
  return {entry.term, static_cast<EntryKind>(entry.type), Bytes(content, content + entry.buf.len)};
}

raft_message to_raft_message(const LogMessage& message) {
  raft_message out{RAFT_APPEND_ENTRIES, message.from, message.from_address.c_str(), {}};
  std::visit(RaftBodyWriter{out, message}, message.body);
  return out;
}

LogMessage from_raft_message(const raft_message& message, const StoredLog& log, std::uint64_t max_bytes) {
  LogMessage out;
  out.term = log.vote.term;
  switch (message.type) {
    case RAFT_REQUEST_VOTE: {
      const raft_request_vote& sent = message.request_vote;
      out.term = sent.term;
      out.body = RequestVote{sent.last_log_index, sent.last_log_term, sent.disrupt_leader, sent.pre_vote};
      break;
    }
    case RAFT_REQUEST_VOTE_RESULT:
      out.term = message.request_vote_result.term;
      out.body = VoteResult{message.request_vote_result.vote_granted, message.request_vote_result.pre_vote};
      break;
    case RAFT_APPEND_ENTRIES: out.body = append_entries(message.append_entries, log, max_bytes); break;
    case RAFT_APPEND_ENTRIES_RESULT:
      out.body = AppendResult{message.append_entries_result.rejected, message.append_entries_result.last_log_index};
      break;
    case RAFT_INSTALL_SNAPSHOT: out.body = InstallSnapshot{log.snapshot.value()}; break;
    case RAFT_TIMEOUT_NOW: out.body = TimeoutNow{message.timeout_now.last_log_index, message.timeout_now.last_log_term}; break;
  }
  return out;
}

}  // namespace weir
