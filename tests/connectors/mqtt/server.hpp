// A real Mosquitto on loopback, and its own tools as other clients. A place is a topic, and a session of that name that has subscribed to
// it. Mosquitto has no state of being full: it confirms messages and drops them.
#pragma once

#include <csignal>
#include <fstream>
#include <sstream>

#include <weir/queues/queue_server.hpp>

#include "contract/contract.hpp"
#include "contract/server_process.hpp"

namespace weir::testing {

class TestMosquitto final : public ContractServer {
 public:
  static TestMosquitto& shared() {
    static TestMosquitto running;
    return running;
  }
  static ContractTerms terms() {
    return {.job = "mqtt_contract",
            .delivery = Delivery::AtLeastOnce,
            .password = kServerPassword,
            .places_must_exist = false,
            .refused_bytes = 1'100'000};
  }
  /// Only the source keeps order: without markers the sink's tasks cannot wait for each other after a change of parallelism.
  static ContractTerms source_terms() {
    ContractTerms reading = terms();
    reading.keeps_order = true;
    reading.goes_back = false;
    return reading;
  }

  QueueServer by_tls() const {
    return {loopback(tls_port_), "weir", Secret::file(folder_ / "password"), true, folder_ / "certificate.pem"};
  }
  /// Adds to a call of mosquitto_pub or mosquitto_sub how to get in.
  std::vector<std::string> tool(std::vector<std::string> words) const {
    words.insert(words.end(),
                 {"-h", "127.0.0.1", "-p", std::to_string(port_), "-u", "weir", "-P", kServerPassword, "-q", "1", "--nodelay"});
    return words;
  }

  Relay& relay() override { return relay_; }
  /// Mosquitto confirms messages before it saves them, so no client can be safe from its crash. It is cut off and told to save first.
  void kill() override {
    relay_.close();
    if (reader_) get(place_);
    reader_.reset();
    std::filesystem::remove(folder_ / "mosquitto.db");
    process_.signal(SIGUSR1);
    eventually("Mosquitto to save", [&] { return std::filesystem::exists(folder_ / "mosquitto.db"); });
    process_.kill();
    relay_.open();
  }
  void start() override {
    process_.start([&] { return is_open(port_) && is_open(tls_port_); });
  }
  void create(const std::string& place) override {
    reader_.reset();
    rows_.clear();
    output_of(tool({"mosquitto_sub", "-c", "-i", place, "-t", place, "-E"}));
  }
  void put(const std::string& place, const std::vector<ContractRow>& rows) override {
    std::string lines;
    for (const ContractRow& row : rows) lines += json_of(row) + '\n';
    output_of(tool({"mosquitto_pub", "-t", place, "-l"}), lines);
  }
  bool put_bad_row(const std::string& place) override { return output_of(tool({"mosquitto_pub", "-t", place, "-m", "no JSON"})).empty(); }
  /// Reads up to a mark of its own, which comes behind all that the broker has confirmed.
  std::vector<ContractRow> get(const std::string& place) override {
    if (!reader_) {
      reader_.emplace(tool({"mosquitto_sub", "-c", "-i", place, "-t", place}), folder_ / "read").start([] { return true; });
      read_bytes_ = 0;
    }
    place_ = place;
    const std::string mark = "mark " + std::to_string(++marks_);
    output_of(tool({"mosquitto_pub", "-t", place, "-m", mark}));
    eventually(mark, [&] {
      std::ifstream lines(folder_ / "read");
      lines.seekg(read_bytes_);
      for (std::string line; std::getline(lines, line) && !lines.eof();) {
        read_bytes_ += std::ssize(line) + 1;
        if (line == mark) return true;
        if (!line.starts_with("mark ")) rows_.push_back(row_of_json(line));
      }
      return false;
    });
    return rows_;
  }

 private:
  TestMosquitto() {
    output_of({"mosquitto_passwd", "-c", "-b", folder_ / "users", "weir", kServerPassword});
    start();
  }

  std::string settings() const {
    std::ostringstream text;
    text << "user root\npersistence true\npersistence_location " << folder_ / ""
         << "\nmax_queued_messages 1000000\nset_tcp_nodelay true\n"
         << "max_packet_size 1000000\npassword_file " << folder_ / "users"
         << "\nacl_file " << folder_.write("rights", "user weir\ntopic deny forbidden\ntopic #\n") << "\nlistener " << port_
         << " 127.0.0.1\nlistener " << tls_port_ << " 127.0.0.1\ncertfile " << folder_ / "certificate.pem"
         << "\nkeyfile " << folder_ / "key.pem" << '\n';
    return text.str();
  }

  ServerFolder folder_;
  std::uint16_t port_ = new_port();
  std::uint16_t tls_port_ = new_port();
  Relay relay_{port_};
  ServerProcess process_{{"/usr/sbin/mosquitto", "-c", folder_.write("settings", settings())}, folder_ / "log"};
  std::optional<ServerProcess> reader_;
  std::string place_;  // that it reads
  std::streamoff read_bytes_ = 0;
  std::vector<ContractRow> rows_;
  int marks_ = 0;
};

}  // namespace weir::testing
