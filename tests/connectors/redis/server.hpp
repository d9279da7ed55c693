// A real Redis on loopback, and hiredis as another client of it.
#pragma once

#include <hiredis/hiredis.h>

#include <weir/queues/queue_server.hpp>

#include "contract/contract.hpp"
#include "contract/server_process.hpp"

namespace weir::testing {

class TestRedis final : public ContractServer {
 public:
  using Words = std::vector<std::string>;

  static TestRedis& shared() {
    static TestRedis running;
    return running;
  }
  static ContractTerms terms() {
    return {.job = "redis_contract",
            .password = kServerPassword,
            .places_must_exist = false,
            .keeps_order = true,
            .can_start_now = true,
            .refused_bytes = 1'100'000};
  }

  QueueServer by_tls() const { return {loopback(tls_port_), "", Secret::file(folder_ / "password"), true, folder_ / "certificate.pem"}; }

  /// All texts and numbers of the reply, in order.
  Words ask(const Words& command) {
    std::vector<const char*> words;
    for (const std::string& word : command) words.push_back(word.c_str());
    const std::unique_ptr<void, void (*)(void*)> reply(
        redisCommandArgv(client_.get(), static_cast<int>(words.size()), words.data(), nullptr), freeReplyObject);
    if (!reply) throw Failure(client_->errstr);
    return flat(*static_cast<const redisReply*>(reply.get()));
  }

  Relay& relay() override { return relay_; }
  void kill() override { process_.kill(); }
  void start() override {
    process_.start([&] {
      client_.reset(redisConnect("127.0.0.1", port_));
      return ask({"AUTH", kServerPassword}) == Words{"OK"} && ask({"PING"}) == Words{"PONG"};
    });
  }
  void create(const std::string&) override { ask({"FLUSHALL"}); }
  void put(const std::string& place, const std::vector<ContractRow>& rows) override {
    for (const ContractRow& row : rows)
      ask({"XADD", place, "*", "text", row.text, "key", std::to_string(row.key), "n", std::to_string(row.n)});
  }
  std::vector<ContractRow> get(const std::string& place) override {
    const Words all = ask({"XRANGE", place, "-", "+"});  // of each entry its ID, and three names with their values
    std::vector<ContractRow> rows;
    for (std::size_t at = 0; at < all.size(); at += 7)
      rows.push_back({std::stoll(all.at(at + 2)), std::stoll(all.at(at + 4)), all.at(at + 6)});
    return rows;
  }
  bool fill(const std::string&) override { return ask({"CONFIG", "SET", "maxmemory", "1"}) == Words{"OK"}; }
  void make_room(const std::string&) override { ask({"CONFIG", "SET", "maxmemory", "0"}); }
  void refuse_long_texts(const std::string&) override { ask({"CONFIG", "SET", "proto-max-bulk-len", "1mb"}); }
  bool put_bad_row(const std::string& place) override { return !ask({"XADD", place, "*", "n", "many"}).empty(); }
  bool replace(const std::string& place) override { return ask({"DEL", place}) == Words{"1"}; }

 private:
  TestRedis() { start(); }

  static Words flat(const redisReply& reply) {
    if (reply.type == REDIS_REPLY_ERROR) throw Failure(reply.str);
    if (reply.type == REDIS_REPLY_INTEGER) return {std::to_string(reply.integer)};
    if (reply.str != nullptr) return {std::string(reply.str, reply.len)};
    Words words;
    for (std::size_t i = 0; i < reply.elements; ++i) {
      for (std::string& word : flat(*reply.element[i])) words.push_back(std::move(word));
    }
    return words;
  }

  std::string settings() const {
    return "bind 127.0.0.1\nport " + std::to_string(port_) + "\ndir " + folder_ / "" + "\nsave ''\nappendonly yes\nappendfsync always\n" +
           "auto-aof-rewrite-percentage 0\ntls-port " + std::to_string(tls_port_) +
           "\ntls-cert-file certificate.pem\ntls-key-file key.pem\n" + "tls-auth-clients no\n";
  }

  ServerFolder folder_;
  std::uint16_t port_ = new_port();
  std::uint16_t tls_port_ = new_port();
  Relay relay_{port_};
  ServerProcess process_{{"redis-server", folder_.write("settings", settings()), "--requirepass", kServerPassword}, folder_ / "log"};
  std::unique_ptr<redisContext, void (*)(redisContext*)> client_{nullptr, redisFree};
};

}  // namespace weir::testing
