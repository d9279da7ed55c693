// The messages between nodes, and between the leader and a node. Values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <weir/dataflow/alignment_limit.hpp>
#include <weir/dataflow/backfill_records.hpp>
#include <weir/record/error_records.hpp>
#include <weir/wire/message.hpp>

namespace weir::wire {

// ---- leader -> node ----

struct StartWorker {
  std::string name;    // of the job
  std::string bundle;  // SHA-256
  std::vector<std::uint64_t> holders;  // nodes that have it
  std::map<std::string, std::string> options;
  std::uint32_t parallelism = 1;
  std::uint32_t key_groups = 128;
  std::uint64_t alignment_limit_ms = kDefaultAlignmentLimit.count();
  std::vector<std::string> drop_state;
  std::map<std::string, std::uint32_t> operators;  // as PlanOptions has it
  bool ahead = false;                              // at once, beside the worker of the attempt before, whose place it is to take
  std::uint64_t within = 0;                        // the attempt whose process it shares, if that has one on the node; 0: it gets its own
  std::map<std::string, std::vector<std::uint32_t>> cuts = {};  // this and the next as JobPlan has them
  std::map<std::string, std::string> branches = {};
  bool shadow = false;  // its sinks write nothing
  std::optional<BackfillRun> backfill = {};
};
WEIR_LAZY_RECORD(StartWorker, name, bundle, holders, options, parallelism, key_groups, alignment_limit_ms, drop_state, operators, ahead,
                 within, cuts, branches, shadow, backfill);
StartWorker with_legacy(StartWorker start);
StartWorker from_legacy(StartWorker start);

/// Ends the job's workers up to this attempt; answered by WorkerGone for each attempt that has none any more.
struct KillWorker {
  std::uint64_t first = 0;  // those of attempts before it stay
  bool is_clean = false;    // the job has published its last checkpoint, so the worker first gets some time to close its operators
};
WEIR_LAZY_RECORD(KillWorker, first, is_clean);

/// To a node that drains: no job needs its workers or its checkpoint parts any more.
struct MayLeave {
  std::uint64_t incarnation = 0;
  std::vector<std::string> bundles = {};  // that jobs may still run; the node first hands over those that it has
};
WEIR_LAZY_RECORD(MayLeave, incarnation, bundles);

/// To a node that people want to end: as if its process had been told to.
struct EndNode {};
WEIR_LAZY_RECORD(EndNode);

/// To all nodes: what their logs are to have from now on.
struct SetLogLevel {
  std::string level;  // debug, info, warning, error
};
WEIR_LAZY_RECORD(SetLogLevel, level);

/// To a node that is to have a bundle though it runs nothing of it, so that it is not lost with those that do.
struct KeepBundle {
  std::string sha256;
  std::vector<std::uint64_t> holders;  // nodes that may have it
};
WEIR_LAZY_RECORD(KeepBundle, sha256, holders);

/// To a node that has come, and to all when a job was forgotten or upgraded: the jobs there are, and their bundles. What a node stores of
/// others below `next` is of jobs that were forgotten.
struct KnownJobs {
  std::vector<std::uint64_t> jobs;
  std::uint64_t next = 1;
  std::vector<std::string> bundles;
};
WEIR_LAZY_RECORD(KnownJobs, jobs, next, bundles);

// ---- node -> leader ----

struct WorkerGone {
  std::string how;  // for people: "killed by signal 11 (Segmentation fault)"
  std::vector<std::string> last_lines;  // whose they are and how it ended, then the last of its log
  bool expected = false;                // it was told to end
  bool crashed = false;                 // by its own code
  std::optional<ErrorDetails> details = {};  // absent before release 0.22
};
WEIR_LAZY_RECORD(WorkerGone, how, last_lines, expected, crashed, details);

// ---- node <-> node ----

/// The first word of each end of a connection between nodes.
struct NodeHello {
  std::string cluster;       // empty: a node that belongs to none yet
  std::uint64_t node = 0;
  std::uint64_t incarnation = 0;
  std::string name;
  std::string address;
  std::string http;
  std::uint32_t slots = 1;
  bool eligible = true;      // to lead
  std::uint64_t voter = 0;   // its id in the replicated log; 0: it has none
  std::string version;
  bool answer = false;       // the sender wants the receiver's hello, whatever that knows of it already
  std::string zone = {};
  std::int64_t lease_ms = 0;  // the length of its lease; 0 before protocol 6
};
WEIR_LAZY_RECORD(NodeHello, cluster, node, incarnation, name, address, http, slots, eligible, voter, version, answer, zone, lease_ms);

struct Refused {
  std::string why;
  std::uint64_t over = 0;  // the receiver's incarnations up to this one are over; 0: it cannot join at all
  bool binding = false;    // before protocol 6, `over` is only the sender's opinion
};
WEIR_LAZY_RECORD(Refused, why, over, binding);

struct Member {
  std::uint64_t node = 0;
  std::string address;
};
WEIR_LAZY_RECORD(Member, node, address);

struct Heartbeat {
  std::uint64_t incarnation = 0;
  std::string leader;         // its address; empty: none is known
  std::uint64_t term = 0;
  std::vector<Member> members;  // the sender and the peers that it hears, so that all nodes find each other
  bool draining = false;        // the sender takes no new work, and leaves when it has none
};
WEIR_LAZY_RECORD(Heartbeat, incarnation, leader, term, members, draining);

struct Leaving {
  std::uint64_t incarnation = 0;
};
WEIR_LAZY_RECORD(Leaving, incarnation);

/// A message of the replicated log.
struct LogMessage {
  std::string bytes;
};
WEIR_LAZY_RECORD(LogMessage, bytes);

struct FetchBundle {
  std::string sha256;
  std::uint64_t offset = 0;
};
WEIR_LAZY_RECORD(FetchBundle, sha256, offset);

struct BundlePiece {
  std::string sha256;
  std::uint64_t offset = 0;
  std::string bytes;
  std::string error;
};
WEIR_LAZY_RECORD(BundlePiece, sha256, offset, bytes, error);

/// What did the workers of the packet's job print last on the receiver? Answered by WorkerLogs with the same number.
struct ReadWorkerLogs {
  std::uint64_t request = 0;
  std::uint64_t attempt = 0;  // 0: the newest, and those before it as far as lines are wanted
  std::uint32_t lines = 200;  // at most, of all attempts together
  std::uint64_t bytes = 1 << 20;
  bool recent = false;  // instead, the node's recent lines: those of the job, or with job 0 all
};
WEIR_LAZY_RECORD(ReadWorkerLogs, request, attempt, lines, bytes, recent);

/// What one worker printed last.
struct WorkerLog {
  std::uint64_t attempt = 0;
  std::string ended;               // how; empty: it runs, was told to end, or nobody knows
  std::vector<std::string> lines;  // oldest first
};
WEIR_LAZY_RECORD(WorkerLog, attempt, ended, lines);

/// A line that a node or one of its workers wrote.
struct RecentLine {
  std::int64_t at_ms = 0;
  std::uint64_t job = 0;  // 0: it is about the node
  std::string job_name;
  std::string level;  // info, warning, error
  std::string text;
  std::uint64_t count = 1;  // this and the next: of the lines that differ from it in their numbers alone
  std::int64_t first_ms = 0;
};
WEIR_LAZY_RECORD(RecentLine, at_ms, job, job_name, level, text, count, first_ms);

/// Each newest first.
struct RecentLines {
  std::vector<RecentLine> lines = {};
  std::vector<RecentLine> kinds = {};  // the newest line of each kind
};
WEIR_LAZY_RECORD(RecentLines, lines, kinds);

struct WorkerLogs {
  std::uint64_t request = 0;
  std::vector<WorkerLog> logs;  // by attempt
  RecentLines recent = {};
};
WEIR_LAZY_RECORD(WorkerLogs, request, logs, recent);

/// A request of a person or script that any node takes and the leader answers; both are JSON, as in the HTTP API.
struct AdminRequest {
  std::uint64_t request = 0;
  std::string method;
  std::string path;
  std::string body;
  std::string full_body = {};  // if not empty, it replaces `body`, which then has the form for a leader of protocol 5
};
WEIR_LAZY_RECORD(AdminRequest, request, method, path, body, full_body);

struct AdminReply {
  std::uint64_t request = 0;
  std::uint32_t status = 200;
  std::string body;
};
WEIR_LAZY_RECORD(AdminReply, request, status, body);

}  // namespace weir::wire
