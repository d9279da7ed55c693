#include <weir/redis/connection.hpp>

#include <algorithm>
#include <array>

#include <hiredis/hiredis.h>

#include <weir/connectors/number_text.hpp>

namespace weir::redis {
namespace {

/// How errors begin that may be gone later.
constexpr std::array kPassing{"OOM ",     "LOADING ",    "BUSY ",       "READONLY ",
                              "MISCONF ", "MASTERDOWN ", "NOREPLICAS ", "ERR max number of clients"};

[[noreturn]] void refused(const std::string& server, std::string_view error) {
  // Redis repeats the arguments of a command that it does not know, which may be a password.
  error = error.substr(0, std::min(error.find(" script: "), error.find(", with args")));
  const std::string message = server + " answers: " + std::string(error);
  if (std::ranges::any_of(kPassing, [&](const char* word) { return error.starts_with(word); })) throw Failure(message);
  throw PermanentFailure(message);
}

Reply copy_of(const redisReply& reply, const std::string& server) {
  Reply copy;
  if (reply.str != nullptr) copy.text.assign(reply.str, reply.len);
  if (reply.type == REDIS_REPLY_ERROR) refused(server, copy.text);
  if (reply.type == REDIS_REPLY_INTEGER) copy.text = std::to_string(reply.integer);
  copy.elements.reserve(reply.elements);
  for (std::size_t i = 0; i < reply.elements; ++i) copy.elements.push_back(copy_of(*reply.element[i], server));
  return copy;
}

}  // namespace

const Reply& Reply::operator[](std::size_t index) const {
  static const Reply kNil;
  return index < elements.size() ? elements[index] : kNil;
}

const Reply* Reply::find(std::string_view name) const {
  for (std::size_t i = 0; i + 1 < elements.size(); i += 2) {
    if (elements[i].text == name) return &elements[i + 1];
  }
  return nullptr;
}

std::uint64_t number_in(std::string_view text) { return take_number<std::uint64_t>(text).value_or(0); }

Connection::Connection(const Database& database, const StopSignal& stop)
    : socket_("Redis", database.server, stop), reader_(redisReaderCreate(), redisReaderFree) {
  const QueueServer& server = database.server;
  if (server.user.empty() && server.password.empty()) ask({"PING"}, kGreetingLimit);
  else ask({"AUTH", server.user.empty() ? "default" : server.user, server.password.read("the password for " + name())}, kGreetingLimit);
  if (database.number != 0) ask({"SELECT", std::to_string(database.number)});
}

Reply Connection::ask(const Command& command, Duration limit) {
  send(command);
  std::optional<Reply> reply = next(limit);
  if (!reply) socket_.fail("it does not answer");
  return *std::move(reply);
}

void Connection::send(const Command& command) {
  std::vector<const char*> words(command.size());
  std::vector<std::size_t> sizes(command.size());
  std::ranges::transform(command, words.begin(), &std::string_view::data);
  std::ranges::transform(command, sizes.begin(), &std::string_view::size);
  char* bytes = nullptr;
  const auto size = redisFormatCommandArgv(&bytes, static_cast<int>(command.size()), words.data(), sizes.data());
  const std::unique_ptr<char, void (*)(char*)> owned(bytes, redisFreeCommand);
  if (size < 0) throw PermanentFailure("a command is too large for " + name());
  socket_.send({bytes, static_cast<std::size_t>(size)});
}

std::optional<Reply> Connection::next(Duration limit) {
  while (true) {
    void* reply = nullptr;
    if (redisReaderGetReply(reader_.get(), &reply) != REDIS_OK) socket_.fail(reader_->errstr);
    if (const std::unique_ptr<void, void (*)(void*)> owned{reply, freeReplyObject})
      return copy_of(*static_cast<redisReply*>(reply), name());
    const std::string_view bytes = socket_.receive(limit);
    if (bytes.empty()) return std::nullopt;
    redisReaderFeed(reader_.get(), bytes.data(), bytes.size());
  }
}

void Connection::require_stream(const std::string& key) {
  const std::string type = ask({"TYPE", key}).text;
  if (type != "stream" && type != "none") throw PermanentFailure(name() + " has a " + type + ", not a stream, under '" + key + "'");
}

}  // namespace weir::redis
