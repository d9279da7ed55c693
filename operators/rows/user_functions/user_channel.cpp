#include <weir/rows/user_channel.hpp>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <utility>

#include <poll.h>
#include <sys/socket.h>

#include <weir/dataflow/running_task.hpp>

namespace weir::rows {
namespace {

constexpr int kUserCloseMs = 10'000;
constexpr std::size_t kLongestUserMetricName = 64;

/// Returns a type of the same storage, whose entries write_column() does not convert.
DataType transferred_type(DataType type) {
  if (type.storage() == Storage::Int64) return DataType::of(TypeId::BigInt);
  if (type.storage() == Storage::Int128) return DataType::of(TypeId::Decimal, kMaxPrecision);
  for (Field& field : type.fields) field.type = transferred_type(std::move(field.type));
  return type;
}

std::string user_metric_name(const std::string& function, std::string_view metric) {
  std::string name = ("udf_" + function + "_").append(metric).substr(0, kLongestUserMetricName);
  std::ranges::transform(name, name.begin(),
                         [](unsigned char c) { return std::isalnum(c) != 0 ? static_cast<char>(std::tolower(c)) : '_'; });
  return name;
}

/// Returns null for a metric that the operator cannot have, which would fail the job.
std::shared_ptr<MetricCell> user_metric(OperatorMetrics& metrics, const std::string& name, MetricKind kind) {
  const std::vector<MetricFigures> known = metrics.figures().metrics;
  const auto same = std::ranges::find(known, name, &MetricFigures::name);
  if (same != known.end() ? same->kind != kind : known.size() >= OperatorMetrics::kMostMetrics) return nullptr;
  MetricFigures shape;
  shape.name = name;
  shape.kind = kind;
  return metrics.metric(shape);
}

}  // namespace

MessageWriter user_request(UserRequest kind) {
  MessageWriter request;
  request.add_number(static_cast<std::int64_t>(kind));
  return request;
}

std::string encode_arguments(const Expressions& arguments) {
  MessageWriter message;
  for (const Expression& argument : arguments) {
    message.add(to_text(argument.type())).add_number(argument.is_constant() ? 1 : 0);
    if (argument.is_constant()) write_column(message, argument.value().repeated(argument.type(), 1), transferred_type(argument.type()));
  }
  return message.bytes();
}

UserChannel::UserChannel(const UserFunction& function, std::uint32_t task) : function_(function), socket_(function.host->connect(task)) {
  ask(MessageWriter().add("sql function").add(function.implementation));
}

UserChannel::~UserChannel() {
  ::shutdown(socket_.get(), SHUT_WR);
  pollfd watched{socket_.get(), POLLIN, 0};
  while (::poll(&watched, 1, kUserCloseMs) < 0 && errno == EINTR) {}
}

MessageReader UserChannel::ask(const MessageWriter& request) {
  send_message(socket_.get(), request);  // a dead process is detected by its missing answer
  std::optional<MessageReader> answer = receive_message(socket_.get());
  if (!answer) {
    throw Failure("the " + function_.language + " process ended during a call of the function " + function_.name +
                  ": it was killed, it crashed, or a function made it exit");
  }
  const std::string_view verdict = answer->take();
  if (verdict == "ok") return std::move(*answer);
  const std::string message = ("the function " + function_.name + ": ").append(answer->take());
  if (verdict == "raised") throw Failure(message);
  throw PermanentFailure(message);
}

UserInstance::UserInstance(std::shared_ptr<const UserCall> call)
    : call_(std::move(call)),
      parameters_(transferred_type(DataType::row(call_->signature.parameters)).fields),
      result_(transferred_type(call_->signature.result)) {}

void UserInstance::prepare(const OperatorContext& task) {
  if (!channel_ && awaits_switch(task)) channel_ = open(&task);
}

MessageWriter UserInstance::request(UserRequest kind, const Vectors& arguments, std::size_t size) const {
  MessageWriter message = user_request(kind);
  write_columns(message.add_number(static_cast<std::int64_t>(size)), arguments, parameters_);
  return message;
}

MessageReader UserInstance::ask(const MessageWriter& request, const OperatorContext* task) {
  if (!channel_) channel_ = open(task);
  MessageReader answer = channel_->ask(request);
  read_metrics(answer);
  return answer;
}

void UserInstance::finish() {
  if (channel_ && call_->signature.finishes) ask(user_request(UserRequest::Finish), nullptr);
}

std::unique_ptr<UserChannel> UserInstance::open(const OperatorContext* task) const {
  const UserSignature& signature = call_->signature;
  Fields fields = signature.parameters;
  fields.push_back({"result", signature.result});
  const std::uint32_t index = task != nullptr ? task->task() : 0;
  MessageWriter message = user_request(UserRequest::Open);
  write_fields(message.add(call_->function.name).add(signature.arguments), fields);
  message.add_number(index).add_number(task != nullptr ? task->parallelism() : 1);
  message.add_number(task != nullptr ? static_cast<std::int64_t>(task->attempt().attempt) : 0).add(signature.time_zone);
  for (const auto& [key, value] : call_->function.job_parameters) message.add(key).add(value);
  auto channel = std::make_unique<UserChannel>(call_->function, index);
  channel->ask(message);
  return channel;
}

void UserInstance::read_metrics(MessageReader& answer) {
  for (std::size_t count = answer.take_count(); count > 0; --count) {
    const std::string name(answer.take());
    const bool is_counter = answer.take_number() != 0;
    const double value = answer.take_entries<double>(1).front();
    const auto [entry, is_new] = metrics_.try_emplace(name);
    Metric& metric = entry->second;
    if (is_new && operator_metrics_ != nullptr)
      metric.cell = user_metric(*operator_metrics_, user_metric_name(call_->function.name, name),
                                is_counter ? MetricKind::Counter : MetricKind::Gauge);
    if (!metric.cell) continue;
    if (!is_counter) metric.cell->value = value;
    else if (value > metric.counted) metric.cell->count += static_cast<std::uint64_t>(value - std::exchange(metric.counted, value));
  }
}

}  // namespace weir::rows
