#include <weir/kafka_tables/kafka_options.hpp>

#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/kafka/topic_choice.hpp>

namespace weir::rows {
namespace {

// Properties that librdkafka knows by the same name and meaning.
constexpr std::initializer_list<const char*> kSharedProperties{"client.id", "client.rack", "metadata.max.age.ms"};
constexpr std::initializer_list<const char*> kReaderProperties{"isolation.level", "check.crcs", "fetch.min.bytes"};
constexpr std::initializer_list<const char*> kWriterProperties{"compression.type", "linger.ms"};

constexpr std::initializer_list<const char*> kTuningProperties{"acks",
                                                               "allow.auto.create.topics",
                                                               "auto.commit.interval.ms",
                                                               "batch.size",
                                                               "buffer.memory",
                                                               "client.dns.lookup",
                                                               "client.id.prefix",
                                                               "connections.max.idle.ms",
                                                               "default.api.timeout.ms",
                                                               "delivery.timeout.ms",
                                                               "enable.auto.commit",
                                                               "enable.idempotence",
                                                               "fetch.max.bytes",
                                                               "fetch.max.wait.ms",
                                                               "flink.*",
                                                               "heartbeat.interval.ms",
                                                               "key.deserializer",
                                                               "key.serializer",
                                                               "max.block.ms",
                                                               "max.in.flight.requests.per.connection",
                                                               "max.partition.fetch.bytes",
                                                               "max.poll.interval.ms",
                                                               "max.poll.records",
                                                               "partition.assignment.strategy",
                                                               "receive.buffer.bytes",
                                                               "reconnect.backoff.max.ms",
                                                               "reconnect.backoff.ms",
                                                               "register.consumer.metrics",
                                                               "request.timeout.ms",
                                                               "retries",
                                                               "retry.backoff.ms",
                                                               "send.buffer.bytes",
                                                               "session.timeout.ms",
                                                               "ssl.enabled.protocols",
                                                               "ssl.protocol",
                                                               "transaction.timeout.ms",
                                                               "value.deserializer",
                                                               "value.serializer",
                                                               "zookeeper.connect"};

constexpr std::initializer_list<const char*> kOtherProperties{"auto.offset.reset",
                                                              "commit.offsets.on.checkpoint",
                                                              "max.request.size",
                                                              "partition.discovery.interval.ms",
                                                              "sasl.mechanism",
                                                              "security.protocol",
                                                              "ssl.endpoint.identification.algorithm",
                                                              "ssl.keystore.location",
                                                              "ssl.keystore.type",
                                                              "ssl.truststore.location",
                                                              "ssl.truststore.type"};

constexpr const char* kJaas = "properties.sasl.jaas.config";

std::string property(std::string_view name) { return "properties." + std::string(name); }

/// Of `name="value"` in a JAAS line.
std::optional<std::string> jaas_value(const std::string& line, const std::string& name) {
  for (std::size_t at = 0; (at = line.find('=', at)) != std::string::npos && at > 0;) {
    const std::size_t name_end = line.find_last_not_of(" \t\r\n", at - 1) + 1;
    const std::size_t name_begin = name_end == 0 ? 0 : line.find_last_of(" \t\r\n", name_end - 1) + 1;
    at = std::min(line.find_first_not_of(" \t\r\n", at + 1), line.size());
    const bool is_quoted = line[at] == '"' || line[at] == '\'';
    const std::string ends = is_quoted ? line.substr(at++, 1) : " \t\r\n;";
    std::string value;
    for (; at < line.size() && ends.find(line[at]) == std::string::npos; ++at) {
      if (is_quoted && line[at] == '\\' && at + 1 < line.size()) ++at;
      value += line[at];
    }
    if (line.compare(name_begin, name_end - name_begin, name) == 0) return value;
  }
  return std::nullopt;
}

void add_stores(const TableOptions& options, KafkaSecurity& security) {
  const auto pem_file = [&](const std::string& store) {
    const std::string location = property("ssl." + store + ".location");
    if (options.has(location) && options.text(property("ssl." + store + ".type")) != "PEM")
      options.refuse(location,
                     "is not supported for Java's stores; convert it to PEM, and set 'properties.ssl." + store + ".type' = 'PEM'");
    return options.text(location).value_or("");
  };
  security.authorities = pem_file("truststore");
  security.certificate = security.key = pem_file("keystore");
  security.key_password = options.secret(property("ssl.key.password"));
}

/// Without user and password. The second member says whether they are needed.
std::pair<KafkaCluster, bool> anonymous_cluster(const TableOptions& options) {
  KafkaCluster cluster{options.required(property("bootstrap.servers"))};
  std::ranges::replace(cluster.brokers, ';', ',');
  const auto protocol = options.choice(property("security.protocol"), {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}).value_or(0);
  cluster.security.tls = protocol % 2 == 1;
  if (cluster.security.tls) {
    add_stores(options, cluster.security);
    const bool checks_name = options.text(property("ssl.endpoint.identification.algorithm")) != "";
    cluster.settings["ssl.endpoint.identification.algorithm"] = checks_name ? "https" : "none";
  }
  if (protocol < 2) return {cluster, false};
  options.required(property("sasl.mechanism"));
  cluster.security.login =
      static_cast<KafkaLogin>(*options.choice(property("sasl.mechanism"), {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}));
  if (options.secret(kJaas).empty()) options.required(kJaas);
  return {cluster, true};
}

KafkaCluster cluster_with(const TableOptions& options, std::initializer_list<const char*> own) {
  auto [cluster, logs_in] = anonymous_cluster(options);
  if (logs_in) {
    const std::string line = options.secret(kJaas).read("the JAAS line for Kafka");
    const auto user = jaas_value(line, "username");
    const auto password = jaas_value(line, "password");
    if (!user || !password) options.refuse(kJaas, "must have username=\"…\" and password=\"…\"");
    cluster.security.user = *user;
    cluster.security.password = Secret::text(*password);
  }
  for (const auto& names : {kSharedProperties, own}) {
    for (const char* name : names) {
      if (const auto value = options.text(property(name))) cluster.settings[name] = *value;
    }
  }
  return cluster;
}

std::optional<std::size_t> offset_reset_of(const TableOptions& options) {
  return options.choice(property("auto.offset.reset"), {"earliest", "latest", "none"});
}

/// 'partition:0,offset:42;partition:1,offset:300'
KafkaOffsets specific_offsets(const TableOptions& options, const std::string& key) {
  const std::vector<std::string> topics = topics_of(options);
  options.required(key);
  if (topics.size() != 1) options.refuse(key, "needs a table of one topic");
  KafkaOffsets offsets;
  for (const std::string& pair : options.list(key)) {
    std::string_view rest = pair;
    const auto number_behind = [&](std::string_view word) {
      std::int64_t number = -1;
      if (rest.starts_with(word)) rest = {std::from_chars(rest.data() + word.size(), rest.data() + rest.size(), number).ptr, rest.end()};
      return number;
    };
    const std::int64_t partition = number_behind("partition:");
    const std::int64_t offset = number_behind(",offset:");
    if (partition < 0 || offset < 0 || !rest.empty())
      options.refuse(key, "must be like 'partition:0,offset:42;partition:1,offset:300', not " + quoted_excerpt(pair));
    offsets[topics.front() + "/" + std::to_string(partition)] = offset;
  }
  if (offsets.empty()) options.refuse(key, "names no partition");
  return offsets;
}

EventTime time_of_option(const TableOptions& options, const std::string& key) {
  options.required(key);
  return EventTime{*options.integer(key, 0, std::numeric_limits<std::int64_t>::max())};
}

void choose_start(const TableOptions& options, KafkaReading& reading) {
  switch (options.choice("scan.startup.mode", {"group-offsets", "earliest-offset", "latest-offset", "timestamp", "specific-offsets"})
              .value_or(0)) {
    case 0:
      if (reading.group.empty())
        throw TableError(
            {.option = "scan.startup.mode"},
            "reading begins at the offsets of a group unless 'scan.startup.mode' says otherwise; set that or 'properties.group.id'");
      reading.start = KafkaStart::committed();
      reading.uncommitted = static_cast<KafkaUncommitted>(offset_reset_of(options).value_or(2));
      return;
    case 1: return;
    case 2: reading.start = KafkaStart::end(); return;
    case 3: reading.start = KafkaStart::at(time_of_option(options, "scan.startup.timestamp-millis")); return;
    default:
      reading.start = KafkaStart::at_offsets(specific_offsets(options, "scan.startup.specific-offsets"));
      reading.uncommitted = KafkaUncommitted::Beginning;
  }
}

void choose_end(const TableOptions& options, KafkaReading& reading) {
  switch (
      options.choice("scan.bounded.mode", {"unbounded", "latest-offset", "timestamp", "specific-offsets", "group-offsets"}).value_or(0)) {
    case 0: return;
    case 2: reading.end_time = time_of_option(options, "scan.bounded.timestamp-millis"); [[fallthrough]];
    case 1: reading.end = KafkaEnd::Now; return;
    case 3: reading.end_offsets = specific_offsets(options, "scan.bounded.specific-offsets"); return;
    default: options.refuse("scan.bounded.mode", "is not supported with 'group-offsets'");
  }
}

}  // namespace

OptionRules kafka_options(KafkaTable kind, const TableOptions& options) {
  using enum OptionRule::Use;
  OptionRules rules{{.key = "topic", .older = "connector.topic"},
                    {"topic-pattern"},
                    {.key = property("bootstrap.servers"), .older = "connector.properties.bootstrap.servers"},
                    {.key = property("group.id"), .older = "connector.properties.group.id"},
                    {kJaas, Secret},
                    {property("ssl.key.password"), Secret},
                    {"key.format"},
                    {"value.format"},
                    {"key.fields-prefix"},
                    {"value.fields-include"},
                    {"scan.bounded.mode"},
                    {"scan.bounded.specific-offsets"},
                    {"scan.bounded.timestamp-millis"},
                    {"scan.topic-partition-discovery.interval"},
                    {.key = "sink.delivery-guarantee", .older = "sink.semantic"},
                    {"sink.transactional-id-prefix"},
                    {"sink.markers-topic"},
                    {"sink.transaction-naming-strategy", Tuning},
                    {"sink.buffer-flush.max-rows", Tuning},
                    {"sink.buffer-flush.interval", Tuning}};
  if (kind == KafkaTable::Plain) {
    rules.insert(rules.end(), {{.key = "format", .older = "format.type"},
                               {"key.fields"},
                               {.key = "scan.startup.mode", .older = "connector.startup-mode"},
                               {.key = "scan.startup.specific-offsets", .older = "connector.specific-offsets"},
                               {.key = "scan.startup.timestamp-millis", .older = "connector.startup-timestamp-millis"},
                               {.key = "sink.partitioner", .older = "connector.sink-partitioner"},
                               {"connector.version", Tuning},
                               {"connector.properties.zookeeper.connect", Tuning},
                               {"format.derive-schema", Tuning}});
  }
  for (const auto& names : {kSharedProperties, kReaderProperties, kWriterProperties, kOtherProperties}) {
    for (const char* name : names) rules.push_back({property(name)});
  }
  for (const char* name : kTuningProperties) rules.push_back({property(name), Tuning});
  // These say more than that their passwords are unknown.
  if (options.has(property("bootstrap.servers"))) anonymous_cluster(options);
  return rules;
}

KafkaCluster cluster_for_reading(const TableOptions& options) {
  KafkaCluster cluster = cluster_with(options, kReaderProperties);
  if (const auto reset = offset_reset_of(options); reset && *reset < 2)
    cluster.settings["auto.offset.reset"] = *reset == 0 ? "earliest" : "latest";
  return cluster;
}

KafkaCluster cluster_for_writing(const TableOptions& options) {
  KafkaCluster cluster = cluster_with(options, kWriterProperties);
  if (const auto bytes = options.text(property("max.request.size"))) cluster.settings["message.max.bytes"] = *bytes;
  return cluster;
}

void check_cluster(const TableOptions& options) {
  constexpr std::int64_t kLargestRequest = 1'000'000'000;  // bytes; librdkafka's limit
  anonymous_cluster(options);
  if (options.has(kJaas)) cluster_with(options, {});
  offset_reset_of(options);
  options.choice(property("isolation.level"), {"read_committed", "read_uncommitted"});
  options.choice(property("compression.type"), {"none", "gzip", "snappy", "lz4", "zstd"});
  options.integer(property("max.request.size"), 1'000, kLargestRequest);
}

std::vector<std::string> topics_of(const TableOptions& options) {
  if (options.has("topic-pattern")) {
    if (options.has("topic")) options.refuse("topic-pattern", "cannot be given with 'topic'");
    return {};
  }
  options.required("topic");
  std::vector<std::string> topics = options.list("topic");
  if (topics.empty() || std::ranges::count(topics, "") > 0) options.refuse("topic", "must name a topic, or several as 'a;b'");
  return topics;
}

KafkaReading kafka_reading_of(KafkaTable kind, const TableOptions& options) {
  constexpr Duration kNeverAgain = std::chrono::days(3650);
  KafkaReading reading;
  reading.topics = topics_of(options);
  reading.pattern = options.text("topic-pattern").value_or("");
  try {
    const kafka::TopicChoice checked(reading);
  } catch (const PermanentFailure&) {
    options.refuse("topic-pattern", "is no regular expression of ECMAScript's syntax");
  }
  reading.group = options.text(property("group.id")).value_or("");
  if (options.flag(property("commit.offsets.on.checkpoint")) == false) reading.commit = KafkaCommit::Never;
  auto look_every = options.duration("scan.topic-partition-discovery.interval");
  if (const auto ms = options.integer(property("partition.discovery.interval.ms"), -1, kNeverAgain.count()); ms && !look_every)
    look_every = Duration(*ms);
  if (look_every) reading.look_every = *look_every > Duration(0) ? std::min(*look_every, kNeverAgain) : kNeverAgain;
  if (kind == KafkaTable::Plain) choose_start(options, reading);
  choose_end(options, reading);
  return reading;
}

}  // namespace weir::rows
